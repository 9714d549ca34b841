- version: redis-7.0
  schedule: random-100 | 2,1,1 | restart 4 + insert; half 16000 2 0 m; kill 2 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    epochs: 0,1,3,4,5,6 n0<n1<n6
    get 100: 0 x; 1,3,4,5,6 -MOVED 100 n0
    get 8000: 0,3,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n6; 6 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 4,6 2
    keys 16010: 4,6 1
    link: 3,4,5 up
    n0: 0,1,3,4,5,6 primary 0-5460
    n1: 0,1,3,4,5,6 primary 5461-10922
    n2: 0,1,3,4,5,6 primary fail
    n3: 0,1,3,4,5,6 replica of n0
    n4: 0,1,3,4,5,6 replica of n6
    n5: 0,1,3,4,5,6 replica of n1
    n6: 0,1,3,4,5,6 primary 10923-16383
    readonly 100: 0,3 x, [x x], [x x]; 1,4,5,6 -MOVED 100 n0
    readonly 8000: 0,3,4,6 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,5 -MOVED 16000 n6; 4,6 x, [x x], [x x]
    replies: OK
    state: 0,1,3,4,5,6 ok
- version: redis-7.0
  schedule: random-102 | 1,1,1 | half 100 0 1 m; partition 1 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5 n0<n2<n4
    get 100: 0 x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,1,2,3,5 -MOVED 8000 n4; 4 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 1,3,5 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 replica of n4
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 primary 5461-10922
    n5: 0,1,2,3,4,5 replica of n2
    open: 0 [100->-n1]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n4; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK
    state: 0,1,2,3,4,5 ok
- version: redis-7.0
  schedule: random-106 | 2,2,2 | forget 0,1,2,3,4,6,7,8 5; failover 6 takeover; half 8000 6 0 imab + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "6"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6,7,8 n0<n2<n6
    get 100: 0 x; 1,2,3,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,1,2,3,4,5,7,8 -MOVED 8000 n6; 6 -ASK 8000 n0
    get 16000: 0,1,3,4,5,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 8000: 0,3,4 2
    keys 8010: 1,5,6 1
    keys 16000: 2,7,8 2
    keys 16010: 2,7,8 1
    link: 1,3,4,5,7,8 up
    n0: 0,1,2,3,4,5,6,7,8 primary 0-5460
    n1: 0,1,2,3,4,5,6,7,8 replica of n6
    n2: 0,1,2,3,4,5,6,7,8 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7,8 replica of n0
    n4: 0,1,2,3,4,5,6,7,8 replica of n0
    n5: 5 replica of n6
    n6: 0,1,2,3,4,5,6,7,8 primary 5461-10922
    n7: 0,1,2,3,4,5,6,7,8 replica of n2
    n8: 0,1,2,3,4,5,6,7,8 replica of n2
    open: 0 [8000-<-n6]; 6 [8000->-n0]
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6,7,8 -MOVED 100 n0
    readonly 8000: 0 -MOVED 8000 n6, -MOVED 8000 n6, [x x]; 1,5 nil, [nil nil], [nil nil]; 2,3,4,7,8 -MOVED 8000 n6; 6 -ASK 8000 n0
    readonly 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2,7,8 x, [x x], [x x]
    replies: OK OK OK OK
    state: 0,1,2,3,4,5,6,7,8 ok
- version: redis-7.0
  schedule: random-109 | 1,1,1 | failover 3 takeover; stop 1 + insert; partition 0 + insert
  outcome:
    acknowledged 110: "3"
    acknowledged 111: "3"
    acknowledged 8011: "4"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,2,3,4,5 n2<n3<n4
    get 100: 0 -CLUSTERDOWN The cluster is down; 2,4,5 -MOVED 100 n3; 3 x
    get 8000: 0 -CLUSTERDOWN The cluster is down; 2,3,5 -MOVED 8000 n4; 4 x
    get 16000: 0 -CLUSTERDOWN The cluster is down; 2 x; 3,4,5 -MOVED 16000 n2
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 3 1
    keys 8000: 4 2
    keys 8011: 4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    link: 0,5 up
    n0: 0 replica of n3; 2,3,4,5 replica of n3 fail
    n1: 0,2,3,4,5 primary fail
    n2: 0 primary 10923-16383 fail?; 2,3,4,5 primary 10923-16383
    n3: 0 primary 0-5460 fail?; 2,3,4,5 primary 0-5460
    n4: 0 primary 5461-10922 fail?; 2,3,4,5 primary 5461-10922
    n5: 0 replica of n2 fail?; 2,3,4,5 replica of n2
    readonly 100: 0 -CLUSTERDOWN The cluster is down; 2,4,5 -MOVED 100 n3; 3 x, [x x], [x x]
    readonly 8000: 0 -CLUSTERDOWN The cluster is down; 2,3,5 -MOVED 8000 n4; 4 x, [x x], [x x]
    readonly 16000: 0 -CLUSTERDOWN The cluster is down; 2,5 x, [x x], [x x]; 3,4 -MOVED 16000 n2
    state: 0 fail; 2,3,4,5 ok
- version: redis-8.8
  schedule: random-101 | 2,1,1 | kill 0; failover 6; start 0 + insert
  outcome:
    acknowledged 110: "3"
    acknowledged 8010: "1"
    acknowledged 16010: "6"
    epochs: 0,1,2,3,4,5,6 n1<n3<n6
    get 100: 0,1,2,4,5,6 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,3,4,5 -MOVED 16000 n6; 6 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    link: 0,2,4,5 up
    n0: 0,1,2,3,4,5,6 replica of n3
    n1: 0,1,2,3,4,5,6 primary 5461-10922
    n2: 0,1,2,3,4,5,6 replica of n6
    n3: 0,1,2,3,4,5,6 primary 0-5460
    n4: 0,1,2,3,4,5,6 replica of n3
    n5: 0,1,2,3,4,5,6 replica of n1
    n6: 0,1,2,3,4,5,6 primary 10923-16383
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6 -MOVED 100 n3
    readonly 8000: 0,2,3,4,6 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5 -MOVED 16000 n6; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6 ok
- version: redis-8.8
  schedule: random-103 | 1,1,1 | partition 2,3,5 + insert; heal; partition 1 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,2,3,4,5 n0<n2<n4; 1 n0<n1<n2
    get 100: 0 x; 1 -CLUSTERDOWN The cluster is down; 2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,5 -MOVED 8000 n4; 1 -CLUSTERDOWN The cluster is down; 4 x
    get 16000: 0,3,4,5 -MOVED 16000 n2; 1 -CLUSTERDOWN The cluster is down; 2 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    link: 3,5 up
    n0: 0,2,3,4,5 primary 0-5460; 1 primary 0-5460 fail?
    n1: 0,2,3,4,5 primary fail; 1 primary 5461-10922
    n2: 0,2,3,4,5 primary 10923-16383; 1 primary 10923-16383 fail?
    n3: 0,2,3,4,5 replica of n0; 1 replica of n0 fail?
    n4: 0,2,3,4,5 primary 5461-10922; 1 replica of n1 fail?
    n5: 0,2,3,4,5 replica of n2; 1 replica of n2 fail?
    readonly 100: 0,3 x, [x x], [x x]; 1 -CLUSTERDOWN The cluster is down; 2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n4; 1 -CLUSTERDOWN The cluster is down; 4 x, [x x], [x x]
    readonly 16000: 0,3,4 -MOVED 16000 n2; 1 -CLUSTERDOWN The cluster is down; 2,5 x, [x x], [x x]
    state: 0,2,3,4,5 ok; 1 fail
- version: redis-7.0
  schedule: random-105 | 1,1,1 | failover 4 force + insert; failover 5 + insert; failover 1 force; add 6 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8010: "4"
    acknowledged 8011: "4"
    acknowledged 8012: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "5"
    acknowledged 16012: "5"
    epochs: 0,1,2,3,4,5,6 n0<n5<n1
    get 100: 0 x; 1,2,3,4,5,6 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,3,4,6 -MOVED 16000 n5; 5 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 112: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 8012: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    keys 16012: 2,5 1
    link: 2,3,4 up
    n0: 0,1,2,3,4,5,6 primary 0-5460
    n1: 0,1,2,3,4,5,6 primary 5461-10922
    n2: 0,1,2,3,4,5,6 replica of n5
    n3: 0,1,2,3,4,5,6 replica of n0
    n4: 0,1,2,3,4,5,6 replica of n1
    n5: 0,1,2,3,4,5,6 primary 10923-16383
    n6: 0,1,2,3,4,5,6 primary
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5,6 -MOVED 100 n0
    readonly 8000: 0,2,3,5,6 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4,6 -MOVED 16000 n5; 2,5 x, [x x], [x x]
    state: 0,1,2,3,4,5,6 ok
- version: redis-7.0
  schedule: random-107 | 2,2,2 | failover 7 + insert; partition 7 + insert; failover 3 force; forget 1,2,3,4,5,6,7,8 0 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "3"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 16010: "7"
    acknowledged 16011: "7"
    acknowledged 16012: "2"
    epochs: 0,1,2,3,4,5,6,8 n1<n2<n3; 7 n1<n7
    get 100: 0,1,2,4,5,6,8 -MOVED 100 n3; 3 x; 7 -CLUSTERDOWN Hash slot not served
    get 8000: 0,2,3,4,5,6,8 -MOVED 8000 n1; 1 x; 7 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,3,4,5,6,8 -MOVED 16000 n2; 2 x; 7 -CLUSTERDOWN The cluster is down
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 111: 0,3,4 1
    keys 112: 0,3,4 1
    keys 8000: 1,5,6 2
    keys 8010: 1,5,6 1
    keys 8011: 1,5,6 1
    keys 8012: 1,5,6 1
    keys 16000: 2,7,8 2
    keys 16010: 2,7,8 1
    keys 16011: 7 1
    keys 16012: 2,8 1
    link: 0,4,5,6,8 up
    n0: 0 replica of n3
    n1: 0,1,2,3,4,5,6,8 primary 5461-10922; 7 primary 5461-10922 fail?
    n2: 0,1,2,3,4,5,6,8 primary 10923-16383; 7 replica of n7 fail?
    n3: 0,1,2,3,4,5,6,8 primary 0-5460; 7 replica of - fail?
    n4: 0,1,2,3,4,5,6,8 replica of n3; 7 replica of - fail?
    n5: 0,1,2,3,4,5,6,8 replica of n1; 7 replica of n1 fail?
    n6: 0,1,2,3,4,5,6,8 replica of n1; 7 replica of n1 fail?
    n7: 0,1,2,3,4,5,6,8 primary fail; 7 primary 10923-16383
    n8: 0,1,2,3,4,5,6,8 replica of n2; 7 replica of n7 fail?
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6,8 -MOVED 100 n3; 7 -CLUSTERDOWN Hash slot not served
    readonly 8000: 0,2,3,4,8 -MOVED 8000 n1; 1,5,6 x, [x x], [x x]; 7 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2,8 x, [x x], [x x]; 7 -CLUSTERDOWN The cluster is down
    state: 0,1,2,3,4,5,6,8 ok; 7 fail
- version: redis-7.0
  schedule: random-108 | 2,1,1 | failover 6; failover 5; failover 1 takeover + insert; add 7 1 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "6"
    acknowledged 16011: "6"
    epochs: 0,1,2,3,4,5,6,7 n0<n6<n1
    get 100: 0 x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,3,4,5,7 -MOVED 16000 n6; 6 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 111: 0,3,4 1
    keys 8000: 1,5,7 2
    keys 8010: 1,5,7 1
    keys 8011: 1,5,7 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    keys 16011: 2,6 1
    link: 2,3,4,5,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-5460
    n1: 0,1,2,3,4,5,6,7 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7 replica of n6
    n3: 0,1,2,3,4,5,6,7 replica of n0
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 replica of n1
    n6: 0,1,2,3,4,5,6,7 primary 10923-16383
    n7: 0,1,2,3,4,5,6,7 replica of n1
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6,7 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6 -MOVED 8000 n1; 1,5,7 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,7 -MOVED 16000 n6; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7 ok
- version: valkey-9.1
  schedule: random-109 | 2,2,2 | partition 7 + insert; stop 1 + insert; stop 5; kill 3; start 3 + insert; stop 8
  unsettled: true
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8010: "1"
    acknowledged 8012: "6"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    acknowledged 16012: "2"
    epochs: 0,2,3,4,6 n0<n2<n6; 7 n0<n1<n2
    get 100: 0 x; 2,3,4,6 -MOVED 100 n0; 7 -CLUSTERDOWN The cluster is down
    get 8000: 0,2,3,4 -MOVED 8000 n6; 6 x; 7 -CLUSTERDOWN The cluster is down
    get 16000: 0,3,4,6 -MOVED 16000 n2; 2 x; 7 -CLUSTERDOWN The cluster is down
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 112: 0,3 1
    keys 8000: 4,6 2
    keys 8010: 4,6 1
    keys 8012: 4,6 1
    keys 16000: 2,7 2
    keys 16010: 2 1
    keys 16011: 2 1
    keys 16012: 2 1
    link: 3,4 up; 7 down
    n0: 0,2,3,4,6 primary 0-5460; 7 primary 0-5460 fail?
    n1: 0,2,3,4,6 primary fail; 7 primary 5461-10922 fail?
    n2: 0,2,3,4,6 primary 10923-16383; 7 primary 10923-16383 fail?
    n3: 0,2,3,4,6 replica of n0; 7 replica of n0 fail?
    n4: 0,2,3,4,6 replica of n6; 7 replica of n0 fail?
    n5: 0,2,3,4,6 replica of n6 fail; 7 replica of n1 fail?
    n6: 0,2,3,4,6 primary 5461-10922; 7 replica of n1 fail?
    n7: 0,2,3,4,6 replica of n2 fail; 7 replica of n2
    n8: 0,2,3,4,6 replica of n2 fail; 7 replica of n2 fail?
    readonly 100: 0,3 x, [x x], [x x]; 2,4,6 -MOVED 100 n0; 7 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,2,3 -MOVED 8000 n6; 4,6 x, [x x], [x x]; 7 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,3,4,6 -MOVED 16000 n2; 2 x, [x x], [x x]; 7 -CLUSTERDOWN The cluster is down
    state: 0,2,3,4,6 ok; 7 fail
- version: redis-7.0
  schedule: random-101 | 1,1,1,1 | half 16000 3 0 im; stop 0 + insert; partition 5,6,7 + insert; half 16000 3 1 imabt; heal; kill 2
  outcome:
    acknowledged 111: "4"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    epochs: 1,3,4,5,6,7 n3<n4<n1<n6
    get 100: 1,3,5,6,7 -MOVED 100 n4; 4 x
    get 8000: 1 x; 3,4,5,6,7 -MOVED 8000 n1
    get 16000: 1 x; 3,4,5,6,7 -MOVED 16000 n1
    keys 100: 4 2
    keys 111: 4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 1,5 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    link: 5,7 up
    n0: 1,3,4,5,6,7 primary fail
    n1: 1,3,4,5,6,7 primary 4096-8191 16000
    n2: 1,3,4,5,6,7 primary fail
    n3: 1,3,4,5,6,7 primary 12288-15999 16001-16383
    n4: 1,3,4,5,6,7 primary 0-4095
    n5: 1,3,4,5,6,7 replica of n1
    n6: 1,3,4,5,6,7 primary 8192-12287
    n7: 1,3,4,5,6,7 replica of n3
    open: 3 [16000->-n1]
    readonly 100: 1,3,5,6,7 -MOVED 100 n4; 4 x, [x x], [x x]
    readonly 8000: 1,5 x, [x x], [x x]; 3,4,6,7 -MOVED 8000 n1
    readonly 16000: 1,5 x, [x x], [x x]; 3,4,6,7 -MOVED 16000 n1
    replies: OK OK OK OK OK OK OK
    state: 1,3,4,5,6,7 ok
- version: redis-8.8
  schedule: random-102 | 2,2,2 | half 8000 1 2 imab; failover 5 takeover + insert; stop 7; failover 4 force; failover 6
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "5"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6,8 n2<n4<n6
    get 100: 0,1,2,3,5,6,8 -MOVED 100 n4; 4 x
    get 8000: 0,1,2,3,4,5,8 -MOVED 8000 n6; 6 nil
    get 16000: 0,1,3,4,5,6,8 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 8000: 2 2
    keys 8010: 1,5,6 1
    keys 16000: 2,8 2
    keys 16010: 2,8 1
    link: 0,1,3,5,8 up
    n0: 0,1,2,3,4,5,6,8 replica of n4
    n1: 0,1,2,3,4,5,6,8 replica of n6
    n2: 0,1,2,3,4,5,6,8 primary 10923-16383
    n3: 0,1,2,3,4,5,6,8 replica of n4
    n4: 0,1,2,3,4,5,6,8 primary 0-5460
    n5: 0,1,2,3,4,5,6,8 replica of n6
    n6: 0,1,2,3,4,5,6,8 primary 5461-10922
    n7: 0,1,2,3,4,5,6,8 replica of n2 fail
    n8: 0,1,2,3,4,5,6,8 replica of n2
    open: 2 [8000-<-n1]
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6,8 -MOVED 100 n4
    readonly 8000: 0,3,4,8 -MOVED 8000 n6; 1,5,6 nil, [nil nil], [nil nil]; 2 -MOVED 8000 n6, -MOVED 8000 n6, [x x]
    readonly 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2,8 x, [x x], [x x]
    replies: OK OK OK OK
    state: 0,1,2,3,4,5,6,8 ok
- version: redis-7.0
  schedule: random-103 | 2,1,1 | kill 2; partition 5 + insert; kill 4 + insert; kill 1 + insert; start 4; failover 4
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "6"
    acknowledged 16011: "6"
    acknowledged 16012: "6"
    epochs: 0,3,4,6 n1<n6<n4; 5 n0<n1<n6
    get 100: 0,3,4,5,6 -CLUSTERDOWN The cluster is down
    get 8000: 0,3,4,5,6 -CLUSTERDOWN The cluster is down
    get 16000: 0,3,4,5,6 -CLUSTERDOWN The cluster is down
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 112: 0,4 1
    keys 8000: 5 2
    keys 16000: 3,6 2
    keys 16010: 3,6 1
    keys 16011: 3,6 1
    keys 16012: 3,6 1
    link: 0,3,5 up
    n0: 0,3,4,6 replica of n4; 5 primary 0-5460 fail?
    n1: 0,3,4,6 primary 5461-10922 fail; 5 primary 5461-10922 fail?
    n2: 0,3,4,5,6 primary fail
    n3: 0,3,4,6 replica of n6; 5 replica of n0 fail?
    n4: 0,3,4,6 primary 0-5460; 5 replica of n0 fail?
    n5: 0,3,4,6 replica of n1 fail; 5 replica of n1
    n6: 0,3,4,6 primary 10923-16383; 5 primary 10923-16383 fail?
    readonly 100: 0,3,4,5,6 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,3,4,5,6 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,3,4,5,6 -CLUSTERDOWN The cluster is down
    state: 0,3,4,5,6 fail
- version: redis-7.0
  schedule: random-104 | 2,1,1 | forget 3 0 + insert; add 7; failover 5 takeover; kill 0; failover 6 force; failover 3
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 1,2,3,4,5,6,7 n5<n6<n3
    get 100: 1,2,4,5,6,7 -MOVED 100 n3; 3 x
    get 8000: 1,2,3,4,6,7 -MOVED 8000 n5; 5 x
    get 16000: 1,2,3,4,5,7 -MOVED 16000 n6; 6 x
    keys 100: 3,4 2
    keys 110: 3,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    link: 1,2,4 up
    n0: 1,2,3,4,5,6,7 primary fail
    n1: 1,2,3,4,5,6,7 replica of n5
    n2: 1,2,3,4,5,6,7 replica of n6
    n3: 1,2,3,4,5,6,7 primary 0-5460
    n4: 1,2,3,4,5,6,7 replica of n3
    n5: 1,2,3,4,5,6,7 primary 5461-10922
    n6: 1,2,3,4,5,6,7 primary 10923-16383
    n7: 1,2,3,4,5,6,7 primary
    readonly 100: 1,2,5,6,7 -MOVED 100 n3; 3,4 x, [x x], [x x]
    readonly 8000: 1,5 x, [x x], [x x]; 2,3,4,6,7 -MOVED 8000 n5
    readonly 16000: 1,3,4,5,7 -MOVED 16000 n6; 2,6 x, [x x], [x x]
    state: 1,2,3,4,5,6,7 ok
- version: redis-8.8
  schedule: random-100 | 1,1,1,1 | kill 1; kill 3; half 16000 7 0 imabts; start 1; forget 0,1,2,4,5,6,7 3; start 3 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "5"
    acknowledged 16010: "7"
    epochs: 0,1,2,3,4,5,6,7 n2<n5<n7<n0
    get 100: 0 x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,1,2,3,4,6,7 -MOVED 8000 n5; 5 x
    get 16000: 0 x; 1,2,3,4,5,6,7 -MOVED 16000 n0
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 16000: 0,4 2
    keys 16010: 3,7 1
    link: 1,3,4,6 up
    n0: 0,1,2,3,4,5,6,7 primary 0-4095 16000
    n1: 0,1,2,3,4,5,6,7 replica of n5
    n2: 0,1,2,3,4,5,6,7 primary 8192-12287
    n3: 3 replica of n7
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 primary 4096-8191
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,3,4,5,6,7 primary 12288-15999 16001-16383
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6,7 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6,7 -MOVED 8000 n5; 1,5 x, [x x], [x x]
    readonly 16000: 0,4 x, [x x], [x x]; 1,2,3,5,6,7 -MOVED 16000 n0
    replies: OK OK OK OK OK OK
    state: 0,1,2,3,4,5,6,7 ok
- version: redis-8.8
  schedule: random-104 | 2,2,2 | half 16000 2 1 i + insert; half 16000 2 1 m; kill 5; stop 1; restart 0 + insert; failover 7 force
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "6"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,2,3,4,6,7,8 n0<n2<n7
    get 100: 0 nil; 2,3,4,6,7,8 -MOVED 100 n0
    get 8000: 0,2,3,4,6,8 -MOVED 8000 n7; 7 x
    get 16000: 0,3,4,6,7,8 -MOVED 16000 n2; 2 x
    keys 8000: 6,7 2
    keys 8010: 6,7 1
    keys 8011: 6,7 1
    keys 16000: 2,8 2
    keys 16010: 2,8 1
    keys 16011: 2,8 1
    link: 3,4,6,8 up
    n0: 0,2,3,4,6,7,8 primary 0-5460
    n1: 0,2,3,4,6,7,8 primary fail
    n2: 0,2,3,4,6,7,8 primary 10923-16383
    n3: 0,2,3,4,6,7,8 replica of n0
    n4: 0,2,3,4,6,7,8 replica of n0
    n5: 0,2,3,4,6,7,8 replica of n1 fail
    n6: 0,2,3,4,6,7,8 replica of n7
    n7: 0,2,3,4,6,7,8 primary 5461-10922
    n8: 0,2,3,4,6,7,8 replica of n2
    open: 2 [16000->-n1]
    readonly 100: 0,3,4 nil, [nil nil], [nil nil]; 2,6,7,8 -MOVED 100 n0
    readonly 8000: 0,2,3,4,8 -MOVED 8000 n7; 6,7 x, [x x], [x x]
    readonly 16000: 0,3,4,6,7 -MOVED 16000 n2; 2,8 x, [x x], [x x]
    replies: OK OK
    state: 0,2,3,4,6,7,8 ok
- version: redis-8.8
  schedule: random-105 | 2,1,1 | partition 0,3 + insert; replicate 5 4; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6 n1<n2<n4
    get 100: 0,1,2,3,5,6 -MOVED 100 n4; 4 x
    get 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4,5 2
    keys 8000: 1 2
    keys 8010: 1 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    link: 0,3,5,6 up
    n0: 0,1,2,3,4,5,6 replica of n4
    n1: 0,1,2,3,4,5,6 primary 5461-10922
    n2: 0,1,2,3,4,5,6 primary 10923-16383
    n3: 0,1,2,3,4,5,6 replica of n0
    n4: 0,1,2,3,4,5,6 primary 0-5460
    n5: 0,1,2,3,4,5,6 replica of n4
    n6: 0,1,2,3,4,5,6 replica of n2
    readonly 100: 0,4,5 x, [x x], [x x]; 1,2,3,6 -MOVED 100 n4
    readonly 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6 ok
- version: redis-8.8
  schedule: random-108 | 1,1,1 | kill 4; half 16000 2 1 imabs; half 100 0 2 m
  outcome:
    epochs: 0,1,2,3,5 n0<n1<n2
    get 100: 0 x; 1,2,3,5 -MOVED 100 n0
    get 8000: 0,2,3,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,5 -MOVED 16000 n2; 2 -MOVED 16000 n1
    keys 100: 0,3 2
    keys 8000: 1 2
    keys 16000: 1 2
    link: 3,5 up
    n0: 0,1,2,3,5 primary 0-5460
    n1: 0,1,3,5 primary 5461-10922; 2 primary 5461-10922 16000
    n2: 0,1,3,5 primary 10923-16383; 2 primary 10923-15999 16001-16383
    n3: 0,1,2,3,5 replica of n0
    n4: 0,1,2,3,5 replica of n1 fail
    n5: 0,1,2,3,5 replica of n2
    open: 0 [100->-n2]; 1 [16000-<-n2]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1 x, [x x], [x x]
    readonly 16000: 0,3 -MOVED 16000 n2; 1 -MOVED 16000 n2, -MOVED 16000 n2, [x x]; 2 -MOVED 16000 n1; 5 nil, [nil nil], [nil nil]
    replies: OK OK OK OK OK OK
    state: 0,1,2,3,5 ok
- version: valkey-9.1
  schedule: random-100 | 1,1,1 | half 100 0 2 ima + insert; kill 0 + insert; kill 2
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 1,3,4,5 n1<n3<n5
    get 100: 1,4,5 -MOVED 100 n3; 3 -ASK 100 n5, x
    get 8000: 1 x; 3,4,5 -MOVED 8000 n1
    get 16000: 1,3,4 -MOVED 16000 n5; 5 x
    keys 100: 3,5 1
    keys 110: 3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 5 2
    keys 16010: 5 1
    keys 16011: 5 1
    link: 4 up
    n0: 1,3,4,5 primary fail
    n1: 1,3,4,5 primary 5461-10922
    n2: 1,3,4,5 primary fail
    n3: 1,3,4,5 primary 0-5460
    n4: 1,3,4,5 replica of n1
    n5: 1,3,4,5 primary 10923-16383
    open: 3 [100->-n5]; 5 [100-<-n3]
    readonly 100: 1,4 -MOVED 100 n3; 3 -ASK 100 n5, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 5 -MOVED 100 n3, -MOVED 100 n3, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 8000: 1,4 x, [x x], [x x]; 3,5 -MOVED 8000 n1
    readonly 16000: 1,3,4 -MOVED 16000 n5; 5 x, [x x], [x x]
    replies: OK OK OK
    state: 1,3,4,5 ok
- version: redis-8.8
  schedule: random-107 | 1,1,1,1 | failover 4 force; stop 3 + insert; restart 5 + insert; partition 2,6 + insert
  outcome:
    acknowledged 110: "4"
    acknowledged 111: "4"
    acknowledged 112: "4"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 16011: "7"
    acknowledged 16012: "7"
    epochs: 0,1,2,4,5,6,7 n1<n2<n4<n7
    get 100: 0,1,2,4,5,6,7 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,4,5,6,7 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,4,5,6,7 -CLUSTERDOWN The cluster is down
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 112: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 8012: 1,5 1
    keys 16000: 7 2
    keys 16011: 7 1
    keys 16012: 7 1
    link: 0,5,6 up
    n0: 0,1,4,5,7 replica of n4; 2,6 replica of n4 fail?
    n1: 0,1,4,5,7 primary 4096-8191; 2,6 primary 4096-8191 fail?
    n2: 0,1,4,5,7 primary 8192-12287 fail; 2,6 primary 8192-12287
    n3: 0,1,2,4,5,6,7 primary fail
    n4: 0,1,4,5,7 primary 0-4095; 2,6 primary 0-4095 fail?
    n5: 0,1,4,5,7 replica of n1; 2,6 replica of n1 fail?
    n6: 0,1,4,5,7 replica of n2 fail; 2,6 replica of n2
    n7: 0,1,4,5,7 primary 12288-16383; 2,6 primary 12288-16383 fail?
    readonly 100: 0,1,2,4,5,6,7 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,2,4,5,6,7 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,4,5,6,7 -CLUSTERDOWN The cluster is down
    state: 0,1,2,4,5,6,7 fail
- version: valkey-9.1
  schedule: random-101 | 1,1,1,1 | stop 3; replicate 6 2; stop 0; cont 0 + insert
  outcome:
    acknowledged 110: "4"
    acknowledged 8010: "1"
    acknowledged 16010: "7"
    epochs: 0,1,2,4,5,6,7 n1<n2<n7<n4
    get 100: 0,1,2,5,6,7 -MOVED 100 n4; 4 x
    get 8000: 0,2,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,5,6 -MOVED 16000 n7; 7 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 16000: 7 2
    keys 16010: 7 1
    link: 0,5,6 up
    n0: 0,1,2,4,5,6,7 replica of n4
    n1: 0,1,2,4,5,6,7 primary 4096-8191
    n2: 0,1,2,4,5,6,7 primary 8192-12287
    n3: 0,1,2,4,5,6,7 primary fail
    n4: 0,1,2,4,5,6,7 primary 0-4095
    n5: 0,1,2,4,5,6,7 replica of n1
    n6: 0,1,2,4,5,6,7 replica of n2
    n7: 0,1,2,4,5,6,7 primary 12288-16383
    readonly 100: 0,4 x, [x x], [x x]; 1,2,5,6,7 -MOVED 100 n4
    readonly 8000: 0,2,4,6,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,2,4,5,6 -MOVED 16000 n7; 7 x, [x x], [x x]
    state: 0,1,2,4,5,6,7 ok
- version: redis-8.8
  schedule: random-106 | 2,1,1 | failover 3 force; half 16000 2 3 m; half 8000 1 2 i; failover 4 takeover + insert; failover 6 takeover; partition 0 + insert
  outcome:
    acknowledged 110: "4"
    acknowledged 111: "4"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "6"
    epochs: 0,1,2,3,4,5,6 n1<n4<n6
    get 100: 0 -CLUSTERDOWN The cluster is down; 1,2,3,5,6 -MOVED 100 n4; 4 x
    get 8000: 0 -CLUSTERDOWN The cluster is down; 1 x; 2,3,4,5,6 -MOVED 8000 n1
    get 16000: 0 -CLUSTERDOWN The cluster is down; 1,2,3,4,5 -MOVED 16000 n6; 6 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 111: 3,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    keys 16011: 2,6 1
    link: 0,2,3,5 up
    n0: 0 replica of n4; 1,2,3,4,5,6 replica of n4 fail
    n1: 0 primary 5461-10922 fail?; 1,2,3,4,5,6 primary 5461-10922
    n2: 0 replica of n6 fail?; 1,2,3,4,5,6 replica of n6
    n3: 0 replica of n4 fail?; 1,2,3,4,5,6 replica of n4
    n4: 0 primary 0-5460 fail?; 1,2,3,4,5,6 primary 0-5460
    n5: 0 replica of n1 fail?; 1,2,3,4,5,6 replica of n1
    n6: 0 primary 10923-16383 fail?; 1,2,3,4,5,6 primary 10923-16383
    readonly 100: 0 -CLUSTERDOWN The cluster is down; 1,2,5,6 -MOVED 100 n4; 3,4 x, [x x], [x x]
    readonly 8000: 0 -CLUSTERDOWN The cluster is down; 1,5 x, [x x], [x x]; 2,3,4,6 -MOVED 8000 n1
    readonly 16000: 0 -CLUSTERDOWN The cluster is down; 1,3,4,5 -MOVED 16000 n6; 2,6 x, [x x], [x x]
    replies: OK OK
    state: 0 fail; 1,2,3,4,5,6 ok
- version: valkey-9.1
  schedule: random-102 | 1,1,1,1 | failover 6 + insert; stop 1 + insert; stop 6; add 8 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8010: "1"
    acknowledged 8012: "5"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    acknowledged 16012: "3"
    epochs: 0,2,3,4,5,7,8 n0<n3<n5<n2
    get 100: 0 x; 2,3,4,5,7,8 -MOVED 100 n0
    get 8000: 0,2,3,4,7,8 -MOVED 8000 n5; 5 x
    get 16000: 0,2,4,5,7,8 -MOVED 16000 n3; 3 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 112: 0,4 1
    keys 8000: 5 2
    keys 8010: 5 1
    keys 8012: 5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    keys 16012: 3,7 1
    link: 4,7 up
    n0: 0,2,3,4,5,7,8 primary 0-4095
    n1: 0,2,3,4,5,7,8 primary fail
    n2: 0,2,3,4,5,7,8 primary 8192-12287
    n3: 0,2,3,4,5,7,8 primary 12288-16383
    n4: 0,2,3,4,5,7,8 replica of n0
    n5: 0,2,3,4,5,7,8 primary 4096-8191
    n6: 0,2,3,4,5,7,8 primary fail
    n7: 0,2,3,4,5,7,8 replica of n3
    n8: 0,2,3,4,5,7,8 primary
    readonly 100: 0,4 x, [x x], [x x]; 2,3,5,7,8 -MOVED 100 n0
    readonly 8000: 0,2,3,4,7,8 -MOVED 8000 n5; 5 x, [x x], [x x]
    readonly 16000: 0,2,4,5,8 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    state: 0,2,3,4,5,7,8 ok
- version: valkey-9.1
  schedule: random-107 | 2,2,2 | half 100 0 1 i + insert; failover 6 takeover; kill 6
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,7,8 n0<n2<n5
    get 100: 0 x; 1,2,3,4,5,7,8 -MOVED 100 n0
    get 8000: 0,1,2,3,4,7,8 -MOVED 8000 n5; 5 x
    get 16000: 0,1,3,4,5,7,8 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 16000: 2,7,8 2
    keys 16010: 2,7,8 1
    link: 1,3,4,7,8 up
    n0: 0,1,2,3,4,5,7,8 primary 0-5460
    n1: 0,1,2,3,4,5,7,8 replica of n5
    n2: 0,1,2,3,4,5,7,8 primary 10923-16383
    n3: 0,1,2,3,4,5,7,8 replica of n0
    n4: 0,1,2,3,4,5,7,8 replica of n0
    n5: 0,1,2,3,4,5,7,8 primary 5461-10922
    n6: 0,1,2,3,4,5,7,8 primary fail
    n7: 0,1,2,3,4,5,7,8 replica of n2
    n8: 0,1,2,3,4,5,7,8 replica of n2
    open: 1,5 [100-<-n0]
    readonly 100: 0,3,4 x, [x x], [x x]; 1,5 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot; 2,7,8 -MOVED 100 n0
    readonly 8000: 0,2,3,4,7,8 -MOVED 8000 n5; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5 -MOVED 16000 n2; 2,7,8 x, [x x], [x x]
    replies: OK
    state: 0,1,2,3,4,5,7,8 ok
- version: valkey-9.1
  schedule: random-103 | 1,1,1 | failover 4 takeover; kill 4; restart 2; half 16000 2 1 ima; start 4 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5 n0<n2<n1
    get 100: 0 x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 -ASK 16000 n1
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16010: 2,5 1
    link: 3,4,5 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    open: 1,4 [16000-<-n2]; 2,5 [16000->-n1]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,3 -MOVED 16000 n2; 1,4 -MOVED 16000 n2, -MOVED 16000 n2, -TRYAGAIN Multiple keys request during rehashing of slot; 2,5 -ASK 16000 n1
    replies: OK OK NOKEY
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: random-105 | 1,1,1 | half 100 0 2 imabt; failover 5; half 100 5 0 m; add 6 5
  outcome:
    epochs: 0,1,2,3,4,5,6 n0<n1<n5
    get 100: 0,1,2,3,4,6 -MOVED 100 n5; 5 x
    get 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,3,4,6 -MOVED 16000 n5; 5 x
    keys 100: 2,5,6 2
    keys 8000: 1,4 2
    keys 16000: 2,5,6 2
    link: 2,3,4,6 up
    n0: 0,1,2,3,4,5,6 primary 0-99 101-5460
    n1: 0,1,2,3,4,5,6 primary 5461-10922
    n2: 0,1,2,3,4,5,6 replica of n5
    n3: 0,1,2,3,4,5,6 replica of n0
    n4: 0,1,2,3,4,5,6 replica of n1
    n5: 0,1,2,3,4,5,6 primary 100 10923-16383
    n6: 0,1,2,3,4,5,6 replica of n5
    open: 2,5,6 [100->-n0]
    readonly 100: 0,1,3,4 -MOVED 100 n5; 2,5,6 x, [x x], [x x]
    readonly 8000: 0,2,3,5,6 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n5; 2,5,6 x, [x x], [x x]
    replies: OK OK OK OK OK OK
    state: 0,1,2,3,4,5,6 ok
- version: redis-8.8
  schedule: random-109 | 1,1,1,1 | partition 2,5,7 + insert; kill 7 + insert; failover 4; failover 0 takeover; heal; half 16000 3 6 ima
  unsettled: true
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    epochs: 0,1,2,3,4,5,6 n1<n3<n6<n0
    get 100: 0 x; 1,2,3,4,5,6 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,5,6 -MOVED 16000 n3; 3 -ASK 16000 n6, x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 3,6 1
    keys 16010: 3 1
    keys 16011: 3 1
    link: 2,4,5 up
    n0: 0,1,2,3,4,5,6 primary 0-4095
    n1: 0,1,2,3,4,5,6 primary 4096-8191
    n2: 0,1,2,3,4,5,6 replica of n6
    n3: 0,1,2,3,4,5,6 primary 12288-16383
    n4: 0,1,2,3,4,5,6 replica of n0
    n5: 0,1,2,3,4,5,6 replica of n1
    n6: 0,1,2,3,4,5,6 primary 8192-12287
    n7: 0,1,2,3,4,5,6 replica of n3 fail
    open: 3 [16000->-n6]; 6 [16000-<-n3]
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,2,4,5 -MOVED 16000 n3; 3 -ASK 16000 n6, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 6 -MOVED 16000 n3, -MOVED 16000 n3, -TRYAGAIN Multiple keys request during rehashing of slot
    replies: OK OK OK
    state: 0,1,2,3,4,5,6 ok
- version: valkey-9.1
  schedule: random-108 | 1,1,1 | failover 3 force; failover 0; kill 2 + insert; partition 1,3,4 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16011: "5"
    epochs: 0,1,3,4,5 n1<n0<n5
    get 100: 0,1,3,4,5 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,3,4,5 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,3,4,5 -CLUSTERDOWN The cluster is down
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 5 2
    keys 16011: 5 1
    link: 3,4 up
    n0: 0,5 primary 0-5460; 1,3,4 primary 0-5460 fail?
    n1: 0,5 primary 5461-10922 fail; 1,3,4 primary 5461-10922
    n2: 0,1,3,4,5 primary fail
    n3: 0,5 replica of n0 fail; 1,3,4 replica of n0
    n4: 0,5 replica of n1 fail; 1,3,4 replica of n1
    n5: 0,5 primary 10923-16383; 1,3,4 primary 10923-16383 fail?
    readonly 100: 0,1,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,3,4,5 -CLUSTERDOWN The cluster is down
    state: 0,1,3,4,5 fail
- version: valkey-9.1
  schedule: random-106 | 1,1,1,1 | partition 7 + insert; stop 1; half 100 0 2 imabt; cont 1 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "5"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    epochs: 0,1,2,3,4,5,6,7 n0<n3<n5<n2
    get 100: 0,1,3,4,5,6,7 -MOVED 100 n2; 2 x
    get 8000: 0,1,2,3,4,6,7 -MOVED 8000 n5; 5 x
    get 16000: 0,1,2,4,5,6,7 -MOVED 16000 n3; 3 x
    keys 100: 2,6 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 3,7 2
    keys 16010: 3 1
    keys 16011: 3 1
    link: 1,4,6,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-99 101-4095
    n1: 0,1,2,3,4,5,6,7 replica of n5
    n2: 0,1,2,3,4,5,6,7 primary 100 8192-12287
    n3: 0,1,2,3,4,5,6,7 primary 12288-16383
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 primary 4096-8191
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,3,4,5,6,7 replica of n3
    readonly 100: 0,1,3,4,5,7 -MOVED 100 n2; 2,6 x, [x x], [x x]
    readonly 8000: 0,2,3,4,6,7 -MOVED 8000 n5; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,2,4,5,6 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 0,1,2,3,4,5,6,7 ok
- version: valkey-9.1
  schedule: random-104 | 1,1,1 | failover 4 + insert; replicate 5 2; half 16000 2 0 imabt + insert; partition 2,4,5 + insert; heal; partition 1,2,4 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 113: "0"
    acknowledged 8010: "4"
    acknowledged 8011: "4"
    acknowledged 8012: "4"
    acknowledged 8013: "4"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    acknowledged 16012: "2"
    acknowledged 16013: "2"
    epochs: 0,1,2,3,4,5 n2<n4<n0
    get 100: 0,1,2,3,4,5 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,3,4,5 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,3,4,5 -CLUSTERDOWN The cluster is down
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 112: 0,3 1
    keys 113: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 8012: 1,4 1
    keys 8013: 1,4 1
    keys 16000: 0,3 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    keys 16012: 2,5 1
    keys 16013: 2 1
    link: 1,3,5 up
    n0: 0,3,5 primary 0-5460 16000; 1,2,4 primary 0-5460 16000 fail
    n1: 0,3,5 replica of n4 fail?; 1,2,4 replica of n4
    n2: 0,3,5 primary 10923-15999 16001-16383 fail?; 1,2,4 primary 10923-15999 16001-16383
    n3: 0,3,5 replica of n0; 1,2,4 replica of n0 fail
    n4: 0,3,5 primary 5461-10922 fail?; 1,2,4 primary 5461-10922
    n5: 0,3,5 replica of n2; 1,2,4 replica of n2 fail
    readonly 100: 0,1,2,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,2,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,3,4,5 -CLUSTERDOWN The cluster is down
    replies: OK OK OK OK OK
    state: 0,1,2,3,4,5 fail
- version: redis-7.0
  schedule: random-111 | 1,1,1 | restart 2; add 6 2 + insert; kill 4
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,5,6 n0<n1<n2
    get 100: 0 x; 1,2,3,5,6 -MOVED 100 n0
    get 8000: 0,2,3,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,5,6 -MOVED 16000 n2; 2 nil
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 1,6 2
    keys 8010: 1,6 1
    keys 16010: 2,5 1
    link: 3,5,6 up
    n0: 0,1,2,3,5,6 primary 0-5460
    n1: 0,1,2,3,5,6 primary 5461-10922
    n2: 0,1,2,3,5,6 primary 10923-16383
    n3: 0,1,2,3,5,6 replica of n0
    n4: 0,1,2,3,5,6 replica of n1 fail
    n5: 0,1,2,3,5,6 replica of n2
    n6: 0,1,2,3,5,6 replica of n1
    readonly 100: 0,3 x, [x x], [x x]; 1,2,5,6 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,6 x, [x x], [x x]
    readonly 16000: 0,1,3,6 -MOVED 16000 n2; 2,5 nil, [nil nil], [nil nil]
    state: 0,1,2,3,5,6 ok
- version: redis-7.0
  schedule: random-113 | 1,1,1 | kill 4; kill 3; start 4 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,4,5 n0<n1<n2
    get 100: 0 x; 1,2,4,5 -MOVED 100 n0
    get 8000: 0,2,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0 2
    keys 110: 0 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 4,5 up
    n0: 0,1,2,4,5 primary 0-5460
    n1: 0,1,2,4,5 primary 5461-10922
    n2: 0,1,2,4,5 primary 10923-16383
    n3: 0,1,2,4,5 replica of n0 fail
    n4: 0,1,2,4,5 replica of n1
    n5: 0,1,2,4,5 replica of n2
    readonly 100: 0 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    state: 0,1,2,4,5 ok
- version: redis-7.0
  schedule: random-117 | 1,1,1 | partition 1,2 + insert; heal; replicate 5 0 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4,5 n0<n1<n2
    get 100: 0 x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3,5 2
    keys 110: 0,3,5 1
    keys 111: 0,3,5 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 2 2
    keys 16010: 2 1
    keys 16011: 2 1
    link: 3,4,5 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n0
    readonly 100: 0,3,5 x, [x x], [x x]; 1,2,4 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x, [x x], [x x]
    state: 0,1,2,3,4,5 ok
- version: redis-8.8
  schedule: random-110 | 1,1,1 | stop 0; stop 2; half 8000 1 3 ima
  outcome:
    epochs: 1,3,4,5 n1<n3<n5
    get 100: 1,4,5 -MOVED 100 n3; 3 x
    get 8000: 1 -ASK 8000 n3, x; 3,4,5 -MOVED 8000 n1
    get 16000: 1,3,4 -MOVED 16000 n5; 5 x
    keys 100: 3 2
    keys 8000: 1,3,4 1
    keys 16000: 5 2
    link: 4 up
    n0: 1,3,4,5 primary fail
    n1: 1,3,4,5 primary 5461-10922
    n2: 1,3,4,5 primary fail
    n3: 1,3,4,5 primary 0-5460
    n4: 1,3,4,5 replica of n1
    n5: 1,3,4,5 primary 10923-16383
    open: 1 [8000->-n3]; 3 [8000-<-n1]
    readonly 100: 1,4,5 -MOVED 100 n3; 3 x, [x x], [x x]
    readonly 8000: 1 -ASK 8000 n3, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 3 -MOVED 8000 n1, -MOVED 8000 n1, -TRYAGAIN Multiple keys request during rehashing of slot; 4 nil, [nil x], [nil x]; 5 -MOVED 8000 n1
    readonly 16000: 1,3,4 -MOVED 16000 n5; 5 x, [x x], [x x]
    replies: OK OK OK
    state: 1,3,4,5 ok
- version: redis-8.8
  schedule: random-112 | 2,2,2 | kill 1; half 100 0 5 ima; start 1
  outcome:
    epochs: 0,1,2,3,4,5,6,7,8 n0<n2<n5
    get 100: 0 -ASK 100 n5, x; 1,2,3,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,1,2,3,4,6,7,8 -MOVED 8000 n5; 5 x
    get 16000: 0,1,3,4,5,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4,5 1
    keys 8000: 1,5,6 2
    keys 16000: 2,7,8 2
    link: 1,3,4,6,7,8 up
    n0: 0,1,2,3,4,5,6,7,8 primary 0-5460
    n1: 0,1,2,3,4,5,6,7,8 replica of n5
    n2: 0,1,2,3,4,5,6,7,8 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7,8 replica of n0
    n4: 0,1,2,3,4,5,6,7,8 replica of n0
    n5: 0,1,2,3,4,5,6,7,8 primary 5461-10922
    n6: 0,1,2,3,4,5,6,7,8 replica of n5
    n7: 0,1,2,3,4,5,6,7,8 replica of n2
    n8: 0,1,2,3,4,5,6,7,8 replica of n2
    open: 0 [100->-n5]; 5 [100-<-n0]
    readonly 100: 0 -ASK 100 n5, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 1,2,6,7,8 -MOVED 100 n0; 3,4 nil, [nil x], [nil x]; 5 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 8000: 0,2,3,4,7,8 -MOVED 8000 n5; 1,5,6 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2,7,8 x, [x x], [x x]
    replies: OK OK OK
    state: 0,1,2,3,4,5,6,7,8 ok
- version: redis-7.0
  schedule: random-110 | 1,1,1 | stop 0 + insert; half 100 3 1 imabt + insert; partition 1,2,4 + insert; heal; stop 4 + insert
  outcome:
    acknowledged 111: "3"
    acknowledged 112: "3"
    acknowledged 113: "3"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 8013: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    acknowledged 16012: "2"
    acknowledged 16013: "2"
    epochs: 1,2,3,5 n2<n3<n1
    get 100: 1 x; 2,3,5 -MOVED 100 n1
    get 8000: 1 x; 2,3,5 -MOVED 8000 n1
    get 16000: 1,3,5 -MOVED 16000 n2; 2 x
    keys 100: 1 2
    keys 111: 3 1
    keys 112: 3 1
    keys 113: 3 1
    keys 8000: 1 2
    keys 8010: 1 1
    keys 8011: 1 1
    keys 8012: 1 1
    keys 8013: 1 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    keys 16012: 2,5 1
    keys 16013: 2,5 1
    link: 5 up
    n0: 1,2,3,5 primary fail
    n1: 1,2,3,5 primary 100 5461-10922
    n2: 1,2,3,5 primary 10923-16383
    n3: 1,2,3,5 primary 0-99 101-5460
    n4: 1,2,3,5 replica of n1 fail
    n5: 1,2,3,5 replica of n2
    open: 3 [100->-n1]
    readonly 100: 1 x, [x x], [x x]; 2,3,5 -MOVED 100 n1
    readonly 8000: 1 x, [x x], [x x]; 2,3,5 -MOVED 8000 n1
    readonly 16000: 1,3 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 1,2,3,5 ok
- version: redis-7.0
  schedule: random-115 | 1,1,1 | kill 4 + insert; failover 3; add 6; half 8000 1 2 ima; stop 1
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,2,3,5,6 n1<n2<n3
    get 100: 0,2,3,5,6 -CLUSTERDOWN The cluster is down
    get 8000: 0,2,3,5,6 -CLUSTERDOWN The cluster is down
    get 16000: 0,2,3,5,6 -CLUSTERDOWN The cluster is down
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 2,5 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 0,5 up
    n0: 0,2,3,5,6 replica of n3
    n1: 0,2,3,5,6 primary 5461-10922 fail
    n2: 0,2,3,5,6 primary 10923-16383
    n3: 0,2,3,5,6 primary 0-5460
    n4: 0,2,3,5 replica of n1 fail; 6 replica of - fail
    n5: 0,2,3,5,6 replica of n2
    n6: 0,2,3,5,6 primary
    open: 2 [8000-<-n1]
    readonly 100: 0,2,3,5,6 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,2,3,5,6 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,2,3,5,6 -CLUSTERDOWN The cluster is down
    replies: OK OK OK
    state: 0,2,3,5,6 fail
- version: redis-7.0
  schedule: random-116 | 2,1,1 | failover 4; failover 6 takeover; restart 6; partition 0,3,6 + insert; replicate 5 4 + insert
  outcome:
    acknowledged 110: "4"
    acknowledged 111: "4"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "6"
    acknowledged 16011: "2"
    epochs: 0,3,6 n1<n4<n6; 1,2,4,5 n1<n4<n2
    get 100: 0,3,6 -CLUSTERDOWN The cluster is down; 1,2,5 -MOVED 100 n4; 4 x
    get 8000: 0,3,6 -CLUSTERDOWN The cluster is down; 1 x; 2,4,5 -MOVED 8000 n1
    get 16000: 0,3,6 -CLUSTERDOWN The cluster is down; 1,4,5 -MOVED 16000 n2; 2 nil
    keys 100: 0,3,4,5 2
    keys 110: 4,5 1
    keys 111: 4,5 1
    keys 8000: 1 2
    keys 8010: 1 1
    keys 8011: 1 1
    keys 16010: 6 1
    keys 16011: 2 1
    link: 0,3,5 up
    n0: 0,3,6 replica of n4; 1,2,4,5 replica of n4 fail
    n1: 0,3,6 primary 5461-10922 fail?; 1,2,4,5 primary 5461-10922
    n2: 0,3,6 replica of n6 fail?; 1,2,4,5 primary 10923-16383
    n3: 0,3,6 replica of n4; 1,2,4,5 replica of n4 fail
    n4: 0,3,6 primary 0-5460 fail?; 1,2,4,5 primary 0-5460
    n5: 0,3,6 replica of n1 fail?; 1,2,4,5 replica of n4
    n6: 0,3,6 primary 10923-16383; 1,2,4,5 primary fail
    readonly 100: 0,3,6 -CLUSTERDOWN The cluster is down; 1,2 -MOVED 100 n4; 4,5 x, [x x], [x x]
    readonly 8000: 0,3,6 -CLUSTERDOWN The cluster is down; 1 x, [x x], [x x]; 2,4,5 -MOVED 8000 n1
    readonly 16000: 0,3,6 -CLUSTERDOWN The cluster is down; 1,4,5 -MOVED 16000 n2; 2 nil, [nil nil], [nil nil]
    state: 0,3,6 fail; 1,2,4,5 ok
- version: valkey-9.1
  schedule: random-119 | 1,1,1 | partition 0 + insert; failover 5 force + insert; failover 4; heal; half 16000 5 4 im; stop 0
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "3"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "5"
    epochs: 1,2,3,4,5 n3<n5<n4
    get 100: 1,2,4,5 -MOVED 100 n3; 3 x
    get 8000: 1,2,3,5 -MOVED 8000 n4; 4 x
    get 16000: 1,2,3,4 -MOVED 16000 n5; 5 x
    keys 100: 3 2
    keys 111: 3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    link: 1,2 up
    n0: 1,2,3,4,5 replica of n3 fail
    n1: 1,2,3,4,5 replica of n4
    n2: 1,2,3,4,5 replica of n5
    n3: 1,2,3,4,5 primary 0-5460
    n4: 1,2,3,4,5 primary 5461-10922
    n5: 1,2,3,4,5 primary 10923-16383
    open: 1,4 [16000-<-n5]; 2,5 [16000->-n4]
    readonly 100: 1,2,4,5 -MOVED 100 n3; 3 x, [x x], [x x]
    readonly 8000: 1,4 x, [x x], [x x]; 2,3,5 -MOVED 8000 n4
    readonly 16000: 1,4 -MOVED 16000 n5, -MOVED 16000 n5, -TRYAGAIN Multiple keys request during rehashing of slot; 2,5 x, [x x], [x x]; 3 -MOVED 16000 n5
    replies: OK OK
    state: 1,2,3,4,5 ok
- version: redis-7.0
  schedule: random-119 | 1,1,1,1 | forget 0,1,2,3,4,5,6 7; partition 0,3 + insert; heal; stop 1; failover 7 force
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "3"
    epochs: 0,2,3,4,5,6,7 n0<n2<n3<n5
    get 100: 0 x; 2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,6,7 -MOVED 8000 n5; 5 x
    get 16000: 0,2,4,5,6,7 -MOVED 16000 n3; 3 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 5 2
    keys 8010: 5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    link: 4,6,7 up
    n0: 0,2,3,4,5,6,7 primary 0-4095
    n1: 0,2,3,4,5,6,7 primary fail
    n2: 0,2,3,4,5,6,7 primary 8192-12287
    n3: 0,2,3,4,5,6,7 primary 12288-16383
    n4: 0,2,3,4,5,6,7 replica of n0
    n5: 0,2,3,4,5,6,7 primary 4096-8191
    n6: 0,2,3,4,5,6,7 replica of n2
    n7: 7 replica of n3
    readonly 100: 0,4 x, [x x], [x x]; 2,3,5,6,7 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6,7 -MOVED 8000 n5; 5 x, [x x], [x x]
    readonly 16000: 0,2,4,5,6 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    state: 0,2,3,4,5,6,7 ok
- version: redis-7.0
  schedule: random-112 | 1,1,1 | forget 4 1; forget 1,2,3,4,5 0; restart 4; failover 5 force; kill 1; failover 2
  outcome:
    epochs: 0,3,4 n0<n4<n2; 2,5 n4<n2
    get 100: 0 x; 2,5 -CLUSTERDOWN Hash slot not served; 3,4 -MOVED 100 n0
    get 8000: 0,3 -MOVED 8000 n4; 2,5 -CLUSTERDOWN The cluster is down; 4 x
    get 16000: 0,3,4 -MOVED 16000 n2; 2,5 -CLUSTERDOWN The cluster is down
    keys 100: 0,3 2
    keys 8000: 4 2
    keys 16000: 2,5 2
    link: 3,5 up
    n0: 0,3,4 primary 0-5460
    n1: 0,2,3,4,5 primary fail
    n2: 0,2,3,4,5 primary 10923-16383
    n3: 0,3,4 replica of n0; 2,5 replica of -
    n4: 0,2,3,4,5 primary 5461-10922
    n5: 0,2,3,4,5 replica of n2
    readonly 100: 0,3 x, [x x], [x x]; 2,5 -CLUSTERDOWN Hash slot not served; 4 -MOVED 100 n0
    readonly 8000: 0,3 -MOVED 8000 n4; 2,5 -CLUSTERDOWN The cluster is down; 4 x, [x x], [x x]
    readonly 16000: 0,3,4 -MOVED 16000 n2; 2,5 -CLUSTERDOWN The cluster is down
    state: 0,3,4 ok; 2,5 fail
- version: redis-8.8
  schedule: random-111 | 2,1,1 | stop 0 + insert; cont 0 + insert; partition 0,5 + insert; heal; stop 5 + insert
  outcome:
    acknowledged 111: "4"
    acknowledged 112: "4"
    acknowledged 113: "4"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 8013: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    acknowledged 16012: "2"
    acknowledged 16013: "2"
    epochs: 0,1,2,3,4,6 n1<n2<n4
    get 100: 0,1,2,3,6 -MOVED 100 n4; 4 x
    get 8000: 0,2,3,4,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,6 -MOVED 16000 n2; 2 x
    keys 100: 0,4 2
    keys 111: 0,4 1
    keys 112: 0,4 1
    keys 113: 0,4 1
    keys 8000: 1,3 2
    keys 8010: 1,3 1
    keys 8011: 1,3 1
    keys 8012: 1,3 1
    keys 8013: 1,3 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    keys 16011: 2,6 1
    keys 16012: 2,6 1
    keys 16013: 2,6 1
    link: 0,3,6 up
    n0: 0,1,2,3,4,6 replica of n4
    n1: 0,1,2,3,4,6 primary 5461-10922
    n2: 0,1,2,3,4,6 primary 10923-16383
    n3: 0,1,2,3,4,6 replica of n1
    n4: 0,1,2,3,4,6 primary 0-5460
    n5: 0,1,2,3,4,6 replica of n1 fail
    n6: 0,1,2,3,4,6 replica of n2
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,6 -MOVED 100 n4
    readonly 8000: 0,2,4,6 -MOVED 8000 n1; 1,3 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,6 ok
- version: redis-7.0
  schedule: random-114 | 2,1,1 | add 7; kill 7 + insert; stop 5 + insert; partition 0,2,3 + insert; cont 5 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 113: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 8013: "3"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    acknowledged 16012: "2"
    acknowledged 16013: "2"
    epochs: 0,1,2,3,4,5,6 n0<n2<n3
    get 100: 0 x; 1,2,3,4,5,6 -MOVED 100 n0
    get 8000: 0,1,2,4,5,6 -MOVED 8000 n3; 3 x
    get 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 112: 0,4 1
    keys 113: 0,4 1
    keys 8000: 1,3,5 2
    keys 8010: 1,3,5 1
    keys 8011: 1,3,5 1
    keys 8013: 1,3,5 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    keys 16011: 2,6 1
    keys 16012: 2,6 1
    keys 16013: 2,6 1
    link: 1,4,5,6 up
    n0: 0,1,2,3,4,5,6 primary 0-5460
    n1: 0,1,2,3,4,5,6 replica of n3
    n2: 0,1,2,3,4,5,6 primary 10923-16383
    n3: 0,1,2,3,4,5,6 primary 5461-10922
    n4: 0,1,2,3,4,5,6 replica of n0
    n5: 0,1,2,3,4,5,6 replica of n3
    n6: 0,1,2,3,4,5,6 replica of n2
    n7: 0,1,2,3,4,5,6 primary fail
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6 -MOVED 100 n0
    readonly 8000: 0,2,4,6 -MOVED 8000 n3; 1,3,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6 ok
- version: redis-7.0
  schedule: random-118 | 1,1,1 | kill 2 + insert; failover 4; half 16000 5 0 imabt; failover 1 force; half 16000 0 5 imab; restart 5
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    epochs: 0,1,3,4,5 n5<n0<n1
    get 100: 0 x; 1,3,4,5 -MOVED 100 n0
    get 8000: 0,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0 -ASK 16000 n5; 1,3,4,5 -MOVED 16000 n0
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    link: 3,4 up
    n0: 0,1,3,4,5 primary 0-5460 16000
    n1: 0,1,3,4,5 primary 5461-10922
    n2: 0,1,3,4,5 primary fail
    n3: 0,1,3,4,5 replica of n0
    n4: 0,1,3,4,5 replica of n1
    n5: 0,1,3,4,5 primary 10923-15999 16001-16383
    open: 0 [16000->-n5]; 5 [16000->-n0]
    readonly 100: 0,3 x, [x x], [x x]; 1,4,5 -MOVED 100 n0
    readonly 8000: 0,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0 -ASK 16000 n5; 1,4,5 -MOVED 16000 n0; 3 nil, [nil nil], [nil nil]
    replies: OK OK OK OK OK OK OK OK OK
    state: 0,1,3,4,5 ok
- version: redis-8.8
  schedule: random-113 | 1,1,1,1 | add 8; stop 0; stop 7 + insert; cont 0 + insert; stop 8 + insert; cont 7
  outcome:
    acknowledged 110: "4"
    acknowledged 111: "4"
    acknowledged 112: "4"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    acknowledged 16012: "3"
    epochs: 0,1,2,3,4,5,6,7 n1<n2<n3<n4
    get 100: 0,1,2,3,5,6,7 -MOVED 100 n4; 4 x
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,5,6,7 -MOVED 16000 n3; 3 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 112: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 8012: 1,5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    keys 16012: 3,7 1
    link: 0,5,6,7 up
    n0: 0,1,2,3,4,5,6,7 replica of n4
    n1: 0,1,2,3,4,5,6,7 primary 4096-8191
    n2: 0,1,2,3,4,5,6,7 primary 8192-12287
    n3: 0,1,2,3,4,5,6,7 primary 12288-16383
    n4: 0,1,2,3,4,5,6,7 primary 0-4095
    n5: 0,1,2,3,4,5,6,7 replica of n1
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,3,4,5,6,7 replica of n3
    n8: 0,1,2,3,4,5,6,7 primary fail
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6,7 -MOVED 100 n4
    readonly 8000: 0,2,3,4,6,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,2,4,5,6 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7 ok
- version: redis-8.8
  schedule: random-114 | 1,1,1,1 | failover 5 force; add 8; failover 6 takeover; failover 2 force + insert; half 16000 3 0 m + insert; failover 7 force + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8010: "5"
    acknowledged 8011: "5"
    acknowledged 8012: "5"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    acknowledged 16012: "7"
    epochs: 0,1,2,3,4,5,6,7,8 n0<n5<n2<n7
    get 100: 0 x; 1,2,3,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,1,2,3,4,6,7,8 -MOVED 8000 n5; 5 x
    get 16000: 0,1,2,3,4,5,6,8 -MOVED 16000 n7; 7 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 112: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 8012: 1,5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    keys 16012: 3,7 1
    link: 1,3,4,6 up
    n0: 0,1,2,3,4,5,6,7,8 primary 0-4095
    n1: 0,1,2,3,4,5,6,7,8 replica of n5
    n2: 0,1,2,3,4,5,6,7,8 primary 8192-12287
    n3: 0,1,2,3,4,5,6,7,8 replica of n7
    n4: 0,1,2,3,4,5,6,7,8 replica of n0
    n5: 0,1,2,3,4,5,6,7,8 primary 4096-8191
    n6: 0,1,2,3,4,5,6,7,8 replica of n2
    n7: 0,1,2,3,4,5,6,7,8 primary 12288-16383
    n8: 0,1,2,3,4,5,6,7,8 primary
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6,7,8 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6,7,8 -MOVED 8000 n5; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,2,4,5,6,8 -MOVED 16000 n7; 3,7 x, [x x], [x x]
    replies: OK
    state: 0,1,2,3,4,5,6,7,8 ok
- version: redis-8.8
  schedule: random-119 | 2,2,2 | failover 8 takeover; partition 1 + insert; kill 1
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "8"
    epochs: 0,2,3,4,5,6,7,8 n0<n8<n5
    get 100: 0 x; 2,3,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,2,3,4,6,7,8 -MOVED 8000 n5; 5 x
    get 16000: 0,2,3,4,5,6,7 -MOVED 16000 n8; 8 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 8000: 5,6 2
    keys 16000: 2,7,8 2
    keys 16010: 2,7,8 1
    link: 2,3,4,6,7 up
    n0: 0,2,3,4,5,6,7,8 primary 0-5460
    n1: 0,2,3,4,5,6,7,8 primary fail
    n2: 0,2,3,4,5,6,7,8 replica of n8
    n3: 0,2,3,4,5,6,7,8 replica of n0
    n4: 0,2,3,4,5,6,7,8 replica of n0
    n5: 0,2,3,4,5,6,7,8 primary 5461-10922
    n6: 0,2,3,4,5,6,7,8 replica of n5
    n7: 0,2,3,4,5,6,7,8 replica of n8
    n8: 0,2,3,4,5,6,7,8 primary 10923-16383
    readonly 100: 0,3,4 x, [x x], [x x]; 2,5,6,7,8 -MOVED 100 n0
    readonly 8000: 0,2,3,4,7,8 -MOVED 8000 n5; 5,6 x, [x x], [x x]
    readonly 16000: 0,3,4,5,6 -MOVED 16000 n8; 2,7,8 x, [x x], [x x]
    state: 0,2,3,4,5,6,7,8 ok
- version: redis-8.8
  schedule: random-117 | 2,1,1 | partition 2,6 + insert; heal; forget 0,1,2,3,5,6 4; failover 6 takeover; stop 5 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "6"
    epochs: 0,1,2,3,4,6 n0<n1<n6
    get 100: 0 x; 1,2,3,4,6 -MOVED 100 n0
    get 8000: 0,2,3,4,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,3,4 -MOVED 16000 n6; 6 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    keys 16011: 2,6 1
    link: 2,3,4 up
    n0: 0,1,2,3,4,6 primary 0-5460
    n1: 0,1,2,3,4,6 primary 5461-10922
    n2: 0,1,2,3,4,6 replica of n6
    n3: 0,1,2,3,4,6 replica of n0
    n4: 4 replica of n1
    n5: 0,1,2,3,4,6 replica of n1 fail
    n6: 0,1,2,3,4,6 primary 10923-16383
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,6 -MOVED 100 n0
    readonly 8000: 0,2,3,6 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n6; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,6 ok
- version: redis-8.8
  schedule: random-118 | 1,1,1,1 | replicate 4 3; kill 3; kill 0; start 0 + insert; replicate 5 0 + insert
  outcome:
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "7"
    acknowledged 16011: "7"
    epochs: 0,1,2,4,5,6,7 n0<n1<n2<n7
    get 100: 0 nil; 1,2,4,5,6,7 -MOVED 100 n0
    get 8000: 0,2,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,5,6 -MOVED 16000 n7; 7 x
    keys 111: 0,5 1
    keys 8000: 1 2
    keys 8010: 1 1
    keys 8011: 1 1
    keys 16000: 4,7 2
    keys 16010: 4,7 1
    keys 16011: 4,7 1
    link: 4,5,6 up
    n0: 0,1,2,4,5,6,7 primary 0-4095
    n1: 0,1,2,4,5,6,7 primary 4096-8191
    n2: 0,1,2,4,5,6,7 primary 8192-12287
    n3: 0,1,2,4,5,6,7 primary fail
    n4: 0,1,2,4,5,6,7 replica of n7
    n5: 0,1,2,4,5,6,7 replica of n0
    n6: 0,1,2,4,5,6,7 replica of n2
    n7: 0,1,2,4,5,6,7 primary 12288-16383
    readonly 100: 0,5 nil, [nil nil], [nil nil]; 1,2,4,6,7 -MOVED 100 n0
    readonly 8000: 0,2,4,5,6,7 -MOVED 8000 n1; 1 x, [x x], [x x]
    readonly 16000: 0,1,2,5,6 -MOVED 16000 n7; 4,7 x, [x x], [x x]
    state: 0,1,2,4,5,6,7 ok
- version: redis-8.8
  schedule: random-115 | 2,1,1 | restart 5 + insert; partition 2 + insert; half 8000 1 0 i; kill 1; failover 3 force; failover 4 force
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,3,4,5,6 n5<n3<n4; 2 n0<n1<n2
    get 100: 0,4,5,6 -MOVED 100 n3; 2 -CLUSTERDOWN The cluster is down; 3 x
    get 8000: 0,3,4,6 -MOVED 8000 n5; 2 -CLUSTERDOWN The cluster is down; 5 x
    get 16000: 0,3,5,6 -MOVED 16000 n4; 2 -CLUSTERDOWN The cluster is down; 4 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 5 2
    keys 8010: 5 1
    keys 8011: 5 1
    keys 16000: 2,4,6 2
    keys 16010: 2,4,6 1
    keys 16011: 2 1
    link: 0,6 up
    n0: 0,3,4,5,6 replica of n3; 2 primary 0-5460 fail?
    n1: 0,3,4,5,6 primary fail; 2 primary 5461-10922 fail?
    n2: 0,3,4,5,6 primary fail; 2 primary 10923-16383
    n3: 0,3,4,5,6 primary 0-5460; 2 replica of n0 fail?
    n4: 0,3,4,5,6 primary 10923-16383; 2 replica of n0 fail?
    n5: 0,3,4,5,6 primary 5461-10922; 2 replica of n1 fail?
    n6: 0,3,4,5,6 replica of n4; 2 replica of n2 fail?
    readonly 100: 0,3 x, [x x], [x x]; 2 -CLUSTERDOWN The cluster is down; 4,5,6 -MOVED 100 n3
    readonly 8000: 0,3,4,6 -MOVED 8000 n5; 2 -CLUSTERDOWN The cluster is down; 5 x, [x x], [x x]
    readonly 16000: 0,3,5 -MOVED 16000 n4; 2 -CLUSTERDOWN The cluster is down; 4,6 x, [x x], [x x]
    replies: OK
    state: 0,3,4,5,6 ok; 2 fail
- version: redis-8.8
  schedule: random-116 | 1,1,1,1 | failover 6 force + insert; kill 3 + insert; restart 1; start 3; failover 4 force + insert; stop 4 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "4"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 8013: "1"
    acknowledged 16010: "3"
    acknowledged 16012: "7"
    acknowledged 16013: "7"
    epochs: 0,1,2,3,5,6,7 n1<n6<n7<n0
    get 100: 0 x; 1,2,3,5,6,7 -MOVED 100 n0
    get 8000: 0,2,3,5,6,7 -MOVED 8000 n1; 1 nil
    get 16000: 0,1,2,3,5,6 -MOVED 16000 n7; 7 x
    keys 100: 0 2
    keys 110: 0 1
    keys 111: 0 1
    keys 112: 0 1
    keys 8012: 1,5 1
    keys 8013: 1,5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16012: 3,7 1
    keys 16013: 3,7 1
    link: 2,3,5 up
    n0: 0,1,2,3,5,6,7 primary 0-4095
    n1: 0,1,2,3,5,6,7 primary 4096-8191
    n2: 0,1,2,3,5,6,7 replica of n6
    n3: 0,1,2,3,5,6,7 replica of n7
    n4: 0,1,2,3,5,6,7 primary fail
    n5: 0,1,2,3,5,6,7 replica of n1
    n6: 0,1,2,3,5,6,7 primary 8192-12287
    n7: 0,1,2,3,5,6,7 primary 12288-16383
    readonly 100: 0 x, [x x], [x x]; 1,2,3,5,6,7 -MOVED 100 n0
    readonly 8000: 0,2,3,6,7 -MOVED 8000 n1; 1,5 nil, [nil nil], [nil nil]
    readonly 16000: 0,1,2,5,6 -MOVED 16000 n7; 3,7 x, [x x], [x x]
    state: 0,1,2,3,5,6,7 ok
- version: valkey-9.1
  schedule: random-111 | 2,2,2 | half 16000 2 0 i; replicate 4 2; kill 0 + insert; start 0
  outcome:
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6,7,8 n1<n2<n3
    get 100: 0,1,2,4,5,6,7,8 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4 2
    keys 8000: 1,5,6 2
    keys 8010: 1,5,6 1
    keys 16000: 2,7,8 2
    keys 16010: 2,7,8 1
    link: 0,4,5,6,7,8 up
    n0: 0,1,2,3,4,5,6,7,8 replica of n3
    n1: 0,1,2,3,4,5,6,7,8 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7,8 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7,8 primary 0-5460
    n4: 0,1,2,3,4,5,6,7,8 replica of n3
    n5: 0,1,2,3,4,5,6,7,8 replica of n1
    n6: 0,1,2,3,4,5,6,7,8 replica of n1
    n7: 0,1,2,3,4,5,6,7,8 replica of n2
    n8: 0,1,2,3,4,5,6,7,8 replica of n2
    open: 0,3,4 [16000-<-n2]
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6,7,8 -MOVED 100 n3
    readonly 8000: 0,2,3,4,7,8 -MOVED 8000 n1; 1,5,6 x, [x x], [x x]
    readonly 16000: 0,3,4 -MOVED 16000 n2, -MOVED 16000 n2, -TRYAGAIN Multiple keys request during rehashing of slot; 1,5,6 -MOVED 16000 n2; 2,7,8 x, [x x], [x x]
    replies: OK
    state: 0,1,2,3,4,5,6,7,8 ok
- version: valkey-9.1
  schedule: random-112 | 1,1,1 | replicate 3 0 + insert; partition 4 + insert; failover 4 force; failover 4
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4,5 n0<n1<n2
    get 100: 0 x; 1,2,3,5 -MOVED 100 n0; 4 -CLUSTERDOWN The cluster is down
    get 8000: 0,2,3,5 -MOVED 8000 n1; 1 x; 4 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,3,5 -MOVED 16000 n2; 2 x; 4 -CLUSTERDOWN The cluster is down
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    link: 3,4,5 up
    n0: 0,1,2,3,5 primary 0-5460; 4 primary 0-5460 fail?
    n1: 0,1,2,3,5 primary 5461-10922; 4 primary 5461-10922 fail?
    n2: 0,1,2,3,5 primary 10923-16383; 4 primary 10923-16383 fail?
    n3: 0,1,2,3,5 replica of n0; 4 replica of n0 fail?
    n4: 0,1,2,3,5 replica of n1 fail; 4 replica of n1
    n5: 0,1,2,3,5 replica of n2; 4 replica of n2 fail?
    readonly 100: 0,3 x, [x x], [x x]; 1,2,5 -MOVED 100 n0; 4 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1 x, [x x], [x x]; 4 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,3 -MOVED 16000 n2; 2,5 x, [x x], [x x]; 4 -CLUSTERDOWN The cluster is down
    state: 0,1,2,3,5 ok; 4 fail
- version: valkey-9.1
  schedule: random-113 | 1,1,1 | failover 3 force; stop 3; failover 5 force + insert; partition 4,5 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "5"
    acknowledged 16011: "5"
    epochs: 0,1,2 n1<n0<n2; 4,5 n1<n0<n5
    get 100: 0 x; 1,2 -MOVED 100 n0; 4,5 -CLUSTERDOWN The cluster is down
    get 8000: 0,2 -MOVED 8000 n1; 1 x; 4,5 -CLUSTERDOWN The cluster is down
    get 16000: 0,1 -MOVED 16000 n2; 2 x; 4,5 -CLUSTERDOWN The cluster is down
    keys 100: 0 2
    keys 110: 0 1
    keys 111: 0 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 5 1
    link: 4 up
    n0: 0,1,2 primary 0-5460; 4,5 primary 0-5460 fail?
    n1: 0,1,2 primary 5461-10922; 4,5 primary 5461-10922 fail?
    n2: 0,1,2 primary 10923-16383; 4,5 replica of n5 fail?
    n3: 0,1,2,4,5 primary fail
    n4: 0,1,2 replica of n1 fail; 4,5 replica of n1
    n5: 0,1,2 primary fail; 4,5 primary 10923-16383
    readonly 100: 0 x, [x x], [x x]; 1,2 -MOVED 100 n0; 4,5 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,2 -MOVED 8000 n1; 1 x, [x x], [x x]; 4,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1 -MOVED 16000 n2; 2 x, [x x], [x x]; 4,5 -CLUSTERDOWN The cluster is down
    state: 0,1,2 ok; 4,5 fail
- version: valkey-9.1
  schedule: random-116 | 1,1,1 | partition 1,2 + insert; restart 0 + insert; forget 0,1,2,3,4 5; heal
  unsettled: true
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5 n0<n1<n2
    get 100: 0 nil; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 3,4,5 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 5 replica of n2
    readonly 100: 0,3 nil, [nil nil], [nil nil]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: random-117 | 2,1,1 | partition 2 + insert; heal; half 8000 1 0 imabts; half 8000 0 1 imabt
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6 n6<n0<n1
    get 100: 0 x; 1,2,3,4,5,6 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,3,4,5 -MOVED 16000 n6; 6 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 16000: 2,3,6 2
    link: 2,3,4,5 up
    n0: 0,1,2,3,4,5,6 primary 0-5460
    n1: 0,1,2,3,4,5,6 primary 5461-10922
    n2: 0,1,2,3,4,5,6 replica of n6
    n3: 0,1,2,3,4,5,6 replica of n6
    n4: 0,1,2,3,4,5,6 replica of n0
    n5: 0,1,2,3,4,5,6 replica of n1
    n6: 0,1,2,3,4,5,6 primary 10923-16383
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,4,5 -MOVED 16000 n6; 2,3,6 x, [x x], [x x]
    replies: OK OK OK OK OK OK OK OK OK OK OK
    state: 0,1,2,3,4,5,6 ok
- version: valkey-9.1
  schedule: random-115 | 1,1,1 | half 16000 2 0 im; add 6; half 16000 2 1 imabts; stop 2; failover 4 takeover
  outcome:
    epochs: 0,1,3,4,5,6 n0<n5<n4
    get 100: 0 x; 1,3,4,5,6 -MOVED 100 n0
    get 8000: 0,1,3,5,6 -MOVED 8000 n4; 4 x
    get 16000: 0,1,3,5,6 -MOVED 16000 n4; 4 x
    keys 100: 0,3 2
    keys 8000: 1,4 2
    keys 16000: 1,4 2
    link: 1,3 up
    n0: 0,1,3,4,5,6 primary 0-5460
    n1: 0,1,3,4,5,6 replica of n4
    n2: 0,1,3,4,5,6 primary fail
    n3: 0,1,3,4,5,6 replica of n0
    n4: 0,1,3,4,5,6 primary 5461-10922 16000
    n5: 0,1,3,4,5,6 primary 10923-15999 16001-16383
    n6: 0,1,3,4,5,6 primary
    readonly 100: 0,3 x, [x x], [x x]; 1,4,5,6 -MOVED 100 n0
    readonly 8000: 0,3,5,6 -MOVED 8000 n4; 1,4 x, [x x], [x x]
    readonly 16000: 0,3,5,6 -MOVED 16000 n4; 1,4 x, [x x], [x x]
    replies: OK OK OK OK OK OK OK OK
    state: 0,1,3,4,5,6 ok
- version: valkey-9.1
  schedule: random-110 | 2,1,1 | kill 2 + insert; half 8000 1 0 m; stop 4; start 2 + insert; kill 6; failover 3
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16011: "6"
    epochs: 0,1,2,3,5 n1<n2<n3
    get 100: 0,1,2,5 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 2 2
    keys 16011: 2 1
    link: 0,5 up
    n0: 0,1,2,3,5 replica of n3
    n1: 0,1,2,3,5 primary 5461-10922
    n2: 0,1,2,3,5 primary 10923-16383
    n3: 0,1,2,3,5 primary 0-5460
    n4: 0,1,3,5 replica of n6 fail; 2 replica of n0 fail
    n5: 0,1,2,3,5 replica of n1
    n6: 0,1,2,3,5 primary fail
    open: 1,5 [8000->-n3]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,5 -MOVED 100 n3
    readonly 8000: 0,2,3 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,5 -MOVED 16000 n2; 2 x, [x x], [x x]
    replies: OK
    state: 0,1,2,3,5 ok
- version: valkey-9.1
  schedule: random-114 | 2,2,2 | partition 5,8 + insert; heal; failover 3; partition 0,5,6 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "3"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4,5,6,7,8 n1<n2<n3
    get 100: 0,1,2,4,5,6,7,8 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 111: 0,3,4 1
    keys 8000: 1,5,6,7 2
    keys 8010: 1,5,6,7 1
    keys 8011: 1,5,6,7 1
    keys 16000: 2,8 2
    keys 16010: 2,8 1
    keys 16011: 2,8 1
    link: 0,4,5,6,7,8 up
    n0: 0,1,2,3,4,5,6,7,8 replica of n3
    n1: 0,1,2,3,4,5,6,7,8 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7,8 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7,8 primary 0-5460
    n4: 0,1,2,3,4,5,6,7,8 replica of n3
    n5: 0,1,2,3,4,5,6,7,8 replica of n1
    n6: 0,1,2,3,4,5,6,7,8 replica of n1
    n7: 0,1,2,3,4,5,6,7,8 replica of n1
    n8: 0,1,2,3,4,5,6,7,8 replica of n2
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6,7,8 -MOVED 100 n3
    readonly 8000: 0,2,3,4,8 -MOVED 8000 n1; 1,5,6,7 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,6,7 -MOVED 16000 n2; 2,8 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8 ok
- version: valkey-9.1
  schedule: random-118 | 1,1,1 | kill 0; kill 5; start 0 + insert; half 16000 2 3 ima + insert; forget 0,1,2,3,4 5
  outcome:
    acknowledged 110: "3"
    acknowledged 111: "3"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4 n1<n2<n3
    get 100: 0,1,2,4 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4 -MOVED 16000 n2; 2 -ASK 16000 n3, x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 0,2,3 1
    keys 16010: 2 1
    keys 16011: 2 1
    link: 0,4 up
    n0: 0,1,2,3,4 replica of n3
    n1: 0,1,2,3,4 primary 5461-10922
    n2: 0,1,2,3,4 primary 10923-16383
    n3: 0,1,2,3,4 primary 0-5460
    n4: 0,1,2,3,4 replica of n1
    open: 0,3 [16000-<-n2]; 2 [16000->-n3]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4 -MOVED 100 n3
    readonly 8000: 0,2,3 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,3 -MOVED 16000 n2, -MOVED 16000 n2, -TRYAGAIN Multiple keys request during rehashing of slot; 1,4 -MOVED 16000 n2; 2 -ASK 16000 n3, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot
    replies: OK OK OK
    state: 0,1,2,3,4 ok
- version: redis-7.0
  schedule: random-122 | 1,1,1,1 | kill 2 + insert; failover 5 force; kill 3
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "3"
    epochs: 0,1,4,5,6,7 n0<n6<n5<n7
    get 100: 0 x; 1,4,5,6,7 -MOVED 100 n0
    get 8000: 0,1,4,6,7 -MOVED 8000 n5; 5 x
    get 16000: 0,1,4,5,6 -MOVED 16000 n7; 7 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 16000: 7 2
    keys 16010: 7 1
    link: 1,4 up
    n0: 0,1,4,5,6,7 primary 0-4095
    n1: 0,1,4,5,6,7 replica of n5
    n2: 0,1,4,5,6,7 primary fail
    n3: 0,1,4,5,6,7 primary fail
    n4: 0,1,4,5,6,7 replica of n0
    n5: 0,1,4,5,6,7 primary 4096-8191
    n6: 0,1,4,5,6,7 primary 8192-12287
    n7: 0,1,4,5,6,7 primary 12288-16383
    readonly 100: 0,4 x, [x x], [x x]; 1,5,6,7 -MOVED 100 n0
    readonly 8000: 0,4,6,7 -MOVED 8000 n5; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,4,5,6 -MOVED 16000 n7; 7 x, [x x], [x x]
    state: 0,1,4,5,6,7 ok
- version: valkey-9.1
  schedule: random-129 | 2,1,1 | half 8000 1 2 imabt; stop 0 + insert; half 16000 2 1 i + insert; cont 0 + insert
  outcome:
    acknowledged 111: "4"
    acknowledged 112: "4"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    acknowledged 16012: "2"
    epochs: 0,1,2,3,4,5,6 n1<n2<n4
    get 100: 0,1,2,3,5,6 -MOVED 100 n4; 4 x
    get 8000: 0,1,3,4,5,6 -MOVED 8000 n2; 2 x
    get 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4 2
    keys 111: 0,3,4 1
    keys 112: 0,3,4 1
    keys 8000: 2,6 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 8012: 1,5 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    keys 16011: 2,6 1
    keys 16012: 2,6 1
    link: 0,3,5,6 up
    n0: 0,1,2,3,4,5,6 replica of n4
    n1: 0,1,2,3,4,5,6 primary 5461-7999 8001-10922
    n2: 0,1,2,3,4,5,6 primary 8000 10923-16383
    n3: 0,1,2,3,4,5,6 replica of n4
    n4: 0,1,2,3,4,5,6 primary 0-5460
    n5: 0,1,2,3,4,5,6 replica of n1
    n6: 0,1,2,3,4,5,6 replica of n2
    open: 1,5 [16000-<-n2]
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6 -MOVED 100 n4
    readonly 8000: 0,1,3,4,5 -MOVED 8000 n2; 2,6 x, [x x], [x x]
    readonly 16000: 0,3,4 -MOVED 16000 n2; 1,5 -MOVED 16000 n2, -MOVED 16000 n2, -TRYAGAIN Multiple keys request during rehashing of slot; 2,6 x, [x x], [x x]
    replies: OK OK OK OK OK OK
    state: 0,1,2,3,4,5,6 ok
- version: redis-7.0
  schedule: random-123 | 1,1,1 | partition 2 + insert; failover 4 force; heal; failover 2 takeover
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5 n0<n4<n2
    get 100: 0 x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,1,2,3,5 -MOVED 8000 n4; 4 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 2,5 2
    link: 1,3,5 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 replica of n4
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 primary 5461-10922
    n5: 0,1,2,3,4,5 replica of n2
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n4; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    state: 0,1,2,3,4,5 ok
- version: redis-8.8
  schedule: random-122 | 1,1,1 | half 100 0 1 i + insert; half 100 0 2 im; half 8000 1 2 imabt + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4,5 n0<n1<n2
    get 100: 0 x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,1,3,4,5 -MOVED 8000 n2; 2 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 2,5 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    link: 3,4,5 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 primary 5461-7999 8001-10922
    n2: 0,1,2,3,4,5 primary 8000 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    open: 0 [100->-n2]; 1 [100-<-n0] [8000->-n2]; 2 [100-<-n0]
    readonly 100: 0,3 x, [x x], [x x]; 1,2 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot; 4,5 -MOVED 100 n0
    readonly 8000: 0,1,3,4 -MOVED 8000 n2; 2,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK OK OK OK OK OK
    state: 0,1,2,3,4,5 ok
- version: redis-7.0
  schedule: random-120 | 2,1,1 | stop 2 + insert; kill 5 + insert; half 16000 6 1 imabs; failover 4 takeover; kill 1 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16011: "6"
    acknowledged 16012: "4"
    epochs: 0,3,4,6 n0<n1<n4
    get 100: 0,3,4,6 -CLUSTERDOWN The cluster is down
    get 8000: 0,3,4,6 -CLUSTERDOWN The cluster is down
    get 16000: 0,3,4,6 -CLUSTERDOWN The cluster is down
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 112: 0,3 1
    keys 16011: 4,6 1
    keys 16012: 4,6 1
    link: 3,6 up
    n0: 0,3,4,6 primary 0-5460
    n1: 0,3,4,6 primary 5461-10922 fail
    n2: 0,3,4,6 primary fail
    n3: 0,3,4,6 replica of n0
    n4: 0,3,4,6 primary 10923-16383
    n5: 0,3,4,6 replica of n1 fail
    n6: 0,3,4,6 replica of n4
    readonly 100: 0,3,4,6 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,3,4,6 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,3,4,6 -CLUSTERDOWN The cluster is down
    replies: OK OK OK OK OK
    state: 0,3,4,6 fail
- version: redis-7.0
  schedule: random-129 | 1,1,1 | half 8000 1 0 imabs; kill 1; stop 4; restart 5 + insert
  outcome:
    epochs: 0 n0<n1<n2<n4; 2,3,5 n0<n2<n4
    get 100: 0,2,3,5 -CLUSTERDOWN The cluster is down
    get 8000: 0,2,3,5 -CLUSTERDOWN The cluster is down
    get 16000: 0,2,3,5 -CLUSTERDOWN The cluster is down
    keys 100: 0,3 2
    keys 8000: 0,3 2
    keys 16000: 2,5 2
    link: 3,5 up
    n0: 0,2,3,5 primary 0-5460
    n1: 0 primary 8000 fail; 2,3,5 primary fail
    n2: 0,2,3,5 primary 10923-16383
    n3: 0,2,3,5 replica of n0
    n4: 0 primary 5461-7999 8001-10922 fail; 2,3,5 primary 5461-10922 fail
    n5: 0,2,3,5 replica of n2
    open: 0 [8000-<-n1]
    readonly 100: 0,2,3,5 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,2,3,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,2,3,5 -CLUSTERDOWN The cluster is down
    replies: OK OK OK OK OK
    state: 0,2,3,5 fail
- version: redis-7.0
  schedule: random-126 | 1,1,1 | failover 5 takeover; stop 4; cont 4; half 16000 5 1 ima; forget 0,2,3,4,5 1
  outcome:
    epochs: 0,2,3,5 n0<n5; 1,4 n0<n1<n5
    get 100: 0,2,3,5 -CLUSTERDOWN The cluster is down; 1,4 -MOVED 100 n0
    get 8000: 0,2,3,5 -CLUSTERDOWN Hash slot not served; 1 x; 4 -MOVED 8000 n1
    get 16000: 0,2,3,5 -CLUSTERDOWN The cluster is down; 1,4 -MOVED 16000 n5
    keys 100: 0,3 2
    keys 8000: 1,4 2
    keys 16000: 1,2,4,5 1
    link: 2,3,4 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 1,4 primary 5461-10922
    n2: 0,1,2,3,4,5 replica of n5
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,2,3,5 replica of -; 1,4 replica of n1
    n5: 0,1,2,3,4,5 primary 10923-16383
    open: 1 [16000-<-n5]
    readonly 100: 0,2,3,5 -CLUSTERDOWN The cluster is down; 1,4 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -CLUSTERDOWN Hash slot not served; 1,4 x, [x x], [x x]
    readonly 16000: 0,2,3,5 -CLUSTERDOWN The cluster is down; 1 -MOVED 16000 n5, -MOVED 16000 n5, -TRYAGAIN Multiple keys request during rehashing of slot; 4 -MOVED 16000 n5
    replies: OK OK OK
    state: 0,2,3,5 fail; 1,4 ok
- version: redis-7.0
  schedule: random-125 | 1,1,1 | half 100 0 2 imabs; failover 5 force; partition 0,3 + insert; kill 2; stop 3
  outcome:
    acknowledged 8010: "1"
    acknowledged 16010: "5"
    epochs: 0,1,4,5 n0<n1<n5
    get 100: 0 -CLUSTERDOWN Hash slot not served; 1,4,5 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,4,5 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,4,5 -CLUSTERDOWN The cluster is down
    keys 100: 5 2
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 5 2
    keys 16010: 5 1
    link: 4 up
    n0: 0 primary 0-99 101-5460; 1,4,5 primary 0-5460 fail
    n1: 0 primary 5461-10922 fail?; 1,4,5 primary 5461-10922
    n2: 0 replica of n5 fail?; 1,4,5 replica of n5 fail
    n3: 0 replica of n0 fail?; 1,4,5 replica of n0 fail
    n4: 0 replica of n1 fail?; 1,4,5 replica of n1
    n5: 0 primary 10923-16383 fail?; 1,4,5 primary 10923-16383
    readonly 100: 0 -CLUSTERDOWN Hash slot not served; 1,4,5 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,4,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,4,5 -CLUSTERDOWN The cluster is down
    replies: OK OK OK OK OK
    state: 0,1,4,5 fail
- version: redis-8.8
  schedule: random-123 | 2,1,1 | partition 0,2,6 + insert; heal; add 7 1 + insert; half 100 0 1 ima
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4,5,6,7 n0<n1<n2
    get 100: 0 -ASK 100 n1, x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6,7 -MOVED 16000 n2; 2 x
    keys 100: 0,1,3,4 1
    keys 110: 0,3,4 1
    keys 111: 0,3,4 1
    keys 8000: 1,5,7 2
    keys 8010: 1,5,7 1
    keys 8011: 1,5,7 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    keys 16011: 2,6 1
    link: 3,4,5,6,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-5460
    n1: 0,1,2,3,4,5,6,7 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7 replica of n0
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 replica of n1
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,3,4,5,6,7 replica of n1
    open: 0 [100->-n1]; 1 [100-<-n0]
    readonly 100: 0 -ASK 100 n1, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 1 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot; 2,5,6,7 -MOVED 100 n0; 3,4 nil, [nil x], [nil x]
    readonly 8000: 0,2,3,4,6 -MOVED 8000 n1; 1,5,7 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,7 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    replies: OK OK OK
    state: 0,1,2,3,4,5,6,7 ok
- version: redis-8.8
  schedule: random-124 | 2,1,1 | stop 0; cont 0 + insert; add 7; half 100 4 7 imabts
  outcome:
    acknowledged 110: "4"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6,7 n1<n2<n4<n7
    get 100: 0,1,2,3,4,5,6 -MOVED 100 n7; 7 x
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6,7 -MOVED 16000 n2; 2 x
    keys 100: 3,7 2
    keys 110: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    link: 0,3,5,6 up
    n0: 0,1,2,3,4,5,6,7 replica of n4
    n1: 0,1,2,3,4,5,6,7 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7 replica of n7
    n4: 0,1,2,3,4,5,6,7 primary 0-99 101-5460
    n5: 0,1,2,3,4,5,6,7 replica of n1
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,3,4,5,6,7 primary 100
    readonly 100: 0,1,2,4,5,6 -MOVED 100 n7; 3,7 x, [x x], [x x]
    readonly 8000: 0,2,3,4,6,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,7 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    replies: OK OK OK OK OK OK
    state: 0,1,2,3,4,5,6,7 ok
- version: redis-7.0
  schedule: random-124 | 1,1,1,1 | kill 6; partition 1 + insert; restart 4 + insert; half 8000 5 3 m + insert; failover 7 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 113: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "5"
    acknowledged 8012: "5"
    acknowledged 8013: "5"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    acknowledged 16012: "3"
    acknowledged 16013: "7"
    epochs: 0,2,3,4,5,7 n0<n2<n5<n7; 1 n0<n1<n2<n3
    get 100: 0 x; 1 -CLUSTERDOWN The cluster is down; 2,3,4,5,7 -MOVED 100 n0
    get 8000: 0,2,3,4,7 -MOVED 8000 n5; 1 -CLUSTERDOWN The cluster is down; 5 x
    get 16000: 0,2,3,4,5 -MOVED 16000 n7; 1 -CLUSTERDOWN The cluster is down; 7 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 112: 0,4 1
    keys 113: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1 1
    keys 8011: 5 1
    keys 8012: 5 1
    keys 8013: 5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    keys 16012: 3,7 1
    keys 16013: 3,7 1
    link: 3,4 up
    n0: 0,2,3,4,5,7 primary 0-4095; 1 primary 0-4095 fail?
    n1: 0,2,3,4,5,7 primary fail; 1 primary 4096-8191
    n2: 0,2,3,4,5,7 primary 8192-12287; 1 primary 8192-12287 fail?
    n3: 0,2,3,4,5,7 replica of n7; 1 primary 12288-16383 fail?
    n4: 0,2,3,4,5,7 replica of n0; 1 replica of n0 fail?
    n5: 0,2,3,4,5,7 primary 4096-8191; 1 replica of n1 fail?
    n6: 0,1,2,3,4,5,7 replica of n2 fail
    n7: 0,2,3,4,5,7 primary 12288-16383; 1 replica of n3 fail?
    open: 5 [8000->-n3]
    readonly 100: 0,4 x, [x x], [x x]; 1 -CLUSTERDOWN The cluster is down; 2,3,5,7 -MOVED 100 n0
    readonly 8000: 0,2,3,4,7 -MOVED 8000 n5; 1 -CLUSTERDOWN The cluster is down; 5 x, [x x], [x x]
    readonly 16000: 0,2,4,5 -MOVED 16000 n7; 1 -CLUSTERDOWN The cluster is down; 3,7 x, [x x], [x x]
    replies: OK
    state: 0,2,3,4,5,7 ok; 1 fail
- version: redis-7.0
  schedule: random-121 | 1,1,1 | partition 0,5 + insert; heal; kill 3 + insert; restart 2; failover 4 takeover; replicate 5 0 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 112: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "4"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    acknowledged 16012: "2"
    epochs: 0,1,2,4,5 n2<n0<n4
    get 100: 0 x; 1,2,4,5 -MOVED 100 n0
    get 8000: 0,1,2,5 -MOVED 8000 n4; 4 x
    get 16000: 0,1,4,5 -MOVED 16000 n2; 2 nil
    keys 100: 0,5 2
    keys 112: 0,5 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 8012: 1,4 1
    keys 16012: 2 1
    link: 1,5 up
    n0: 0,1,2,4,5 primary 0-5460
    n1: 0,1,2,4,5 replica of n4
    n2: 0,1,2,4,5 primary 10923-16383
    n3: 0,1,2,4,5 primary fail
    n4: 0,1,2,4,5 primary 5461-10922
    n5: 0,1,2,4,5 replica of n0
    readonly 100: 0,5 x, [x x], [x x]; 1,2,4 -MOVED 100 n0
    readonly 8000: 0,2,5 -MOVED 8000 n4; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,4,5 -MOVED 16000 n2; 2 nil, [nil nil], [nil nil]
    state: 0,1,2,4,5 ok
- version: redis-8.8
  schedule: random-121 | 2,1,1 | failover 3 takeover + insert; failover 0 takeover; add 7; failover 3 takeover + insert; add 8 2
  outcome:
    acknowledged 110: "3"
    acknowledged 111: "3"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4,5,6,7,8 n1<n2<n3
    get 100: 0,1,2,4,5,6,7,8 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 111: 0,3,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 2,6,8 2
    keys 16010: 2,6,8 1
    keys 16011: 2,6,8 1
    link: 0,4,5,6,8 up
    n0: 0,1,2,3,4,5,6,7,8 replica of n3
    n1: 0,1,2,3,4,5,6,7,8 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7,8 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7,8 primary 0-5460
    n4: 0,1,2,3,4,5,6,7,8 replica of n3
    n5: 0,1,2,3,4,5,6,7,8 replica of n1
    n6: 0,1,2,3,4,5,6,7,8 replica of n2
    n7: 0,1,2,3,4,5,6,7,8 primary
    n8: 0,1,2,3,4,5,6,7,8 replica of n2
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6,7,8 -MOVED 100 n3
    readonly 8000: 0,2,3,4,6,7,8 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,7 -MOVED 16000 n2; 2,6,8 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8 ok
- version: redis-7.0
  schedule: random-127 | 1,1,1,1 | half 8000 1 2 i; failover 7; kill 7 + insert; start 7; failover 5 force; add 8 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "5"
    acknowledged 16011: "3"
    epochs: 0,1,2,3,4,5,6,7,8 n0<n2<n3<n5
    get 100: 0 x; 1,3,4,5,6,7,8 -MOVED 100 n0; 2 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,3,4,6,7,8 -MOVED 8000 n5; 2 -CLUSTERDOWN Hash slot not served; 5 x
    get 16000: 0,1,4,5,6,7,8 -MOVED 16000 n3; 2 -CLUSTERDOWN The cluster is down; 3 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 3,7 2
    keys 16011: 3,7 1
    link: 1,4,6,7 up
    n0: 0,1,2,3,4,5,6,7,8 primary 0-4095
    n1: 0,1,2,3,4,5,6,7,8 replica of n5
    n2: 0,1,2,3,4,5,6,7,8 primary 8192-12287
    n3: 0,1,2,3,4,5,6,7,8 primary 12288-16383
    n4: 0,1,2,3,4,5,6,7,8 replica of n0
    n5: 0,1,3,4,5,6,7,8 primary 4096-8191; 2 primary 4096-7999 8001-8191
    n6: 0,1,2,3,4,5,6,7,8 replica of n2
    n7: 0,1,2,3,4,5,6,7,8 replica of n3
    n8: 0,1,2,3,4,5,6,7,8 primary
    open: 2 [8000-<-n1]
    readonly 100: 0,4 x, [x x], [x x]; 1,3,5,6,7,8 -MOVED 100 n0; 2 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,3,4,6,7,8 -MOVED 8000 n5; 1,5 x, [x x], [x x]; 2 -CLUSTERDOWN Hash slot not served
    readonly 16000: 0,1,4,5,6,8 -MOVED 16000 n3; 2 -CLUSTERDOWN The cluster is down; 3,7 x, [x x], [x x]
    replies: OK
    state: 0,1,3,4,5,6,7,8 ok; 2 fail
- version: redis-7.0
  schedule: random-128 | 1,1,1 | partition 0,4,5 + insert; heal; stop 2; partition 1 + insert; heal; add 6 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "3"
    acknowledged 112: "3"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "4"
    acknowledged 16010: "2"
    acknowledged 16011: "5"
    acknowledged 16012: "5"
    epochs: 0,1,3,4,5,6 n3<n5<n4
    get 100: 0,1,4,5,6 -MOVED 100 n3; 3 x
    get 8000: 0,1,3,5,6 -MOVED 8000 n4; 4 x
    get 16000: 0,1,3,4,6 -MOVED 16000 n5; 5 x
    keys 100: 0,3 2
    keys 111: 0,3 1
    keys 112: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8012: 1,4 1
    keys 16000: 5 2
    keys 16010: 5 1
    keys 16011: 5 1
    keys 16012: 5 1
    link: 0,1 up
    n0: 0,1,3,4,5,6 replica of n3
    n1: 0,1,3,4,5,6 replica of n4
    n2: 0,1,3,4,5,6 primary fail
    n3: 0,1,3,4,5,6 primary 0-5460
    n4: 0,1,3,4,5,6 primary 5461-10922
    n5: 0,1,3,4,5,6 primary 10923-16383
    n6: 0,1,3,4,5,6 primary
    readonly 100: 0,3 x, [x x], [x x]; 1,4,5,6 -MOVED 100 n3
    readonly 8000: 0,3,5,6 -MOVED 8000 n4; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4,6 -MOVED 16000 n5; 5 x, [x x], [x x]
    state: 0,1,3,4,5,6 ok
- version: redis-8.8
  schedule: random-120 | 1,1,1,1 | partition 5 + insert; heal; replicate 4 3; partition 2 + insert; heal; stop 0
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    epochs: 1,2,3,4,5,6,7 n0<n1<n3<n6
    get 100: 1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    get 8000: 1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    get 16000: 1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    link: 2,4,5,7 up
    n0: 1,2,3,4,5,6,7 primary 0-4095 fail
    n1: 1,2,3,4,5,6,7 primary 4096-8191
    n2: 1,2,3,4,5,6,7 replica of n6
    n3: 1,2,3,4,5,6,7 primary 12288-16383
    n4: 1,2,3,4,5,6,7 replica of n6
    n5: 1,2,3,4,5,6,7 replica of n1
    n6: 1,2,3,4,5,6,7 primary 8192-12287
    n7: 1,2,3,4,5,6,7 replica of n3
    readonly 100: 1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    readonly 8000: 1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    readonly 16000: 1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    state: 1,2,3,4,5,6,7 fail
- version: redis-8.8
  schedule: random-127 | 2,1,1 | add 7 0; failover 5; failover 3 + insert
  outcome:
    acknowledged 110: "3"
    acknowledged 8010: "5"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6,7 n2<n5<n3
    get 100: 0,1,2,4,5,6,7 -MOVED 100 n3; 3 x
    get 8000: 0,1,2,3,4,6,7 -MOVED 8000 n5; 5 x
    get 16000: 0,1,3,4,5,6,7 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4,7 2
    keys 110: 0,3,4,7 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    link: 0,1,4,6,7 up
    n0: 0,1,2,3,4,5,6,7 replica of n3
    n1: 0,1,2,3,4,5,6,7 replica of n5
    n2: 0,1,2,3,4,5,6,7 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7 primary 0-5460
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 primary 5461-10922
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,3,4,5,6,7 replica of n0
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5,6,7 -MOVED 100 n3
    readonly 8000: 0,2,3,4,6,7 -MOVED 8000 n5; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,7 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7 ok
- version: redis-8.8
  schedule: random-125 | 1,1,1,1 | partition 0 + insert; half 8000 1 4 i; half 100 4 3 m + insert; heal; failover 6 force + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "4"
    acknowledged 112: "4"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    acknowledged 16012: "3"
    epochs: 0,1,2,3,4,5,6,7 n1<n3<n4<n6
    get 100: 0,1,2,3,5,6,7 -MOVED 100 n4; 4 x
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,5,6,7 -MOVED 16000 n3; 3 x
    keys 100: 0,4 2
    keys 111: 0,4 1
    keys 112: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 8012: 1,5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    keys 16012: 3,7 1
    link: 0,2,5,7 up
    n0: 0,1,2,3,4,5,6,7 replica of n4
    n1: 0,1,2,3,4,5,6,7 primary 4096-8191
    n2: 0,1,2,3,4,5,6,7 replica of n6
    n3: 0,1,2,3,4,5,6,7 primary 12288-16383
    n4: 0,1,2,3,4,5,6,7 primary 0-4095
    n5: 0,1,2,3,4,5,6,7 replica of n1
    n6: 0,1,2,3,4,5,6,7 primary 8192-12287
    n7: 0,1,2,3,4,5,6,7 replica of n3
    open: 4 [100->-n3] [8000-<-n1]
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6,7 -MOVED 100 n4
    readonly 8000: 0,2,3,6,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]; 4 -MOVED 8000 n1, -MOVED 8000 n1, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 16000: 0,1,2,4,5,6 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    replies: OK OK
    state: 0,1,2,3,4,5,6,7 ok
- version: redis-8.8
  schedule: random-128 | 1,1,1 | half 100 0 1 imab + insert; replicate 4 0; kill 2; partition 3 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "5"
    epochs: 0,1,3,4,5 n0<n1<n5
    get 100: 0 -ASK 100 n1; 1,4,5 -MOVED 100 n0; 3 -CLUSTERDOWN The cluster is down
    get 8000: 0,4,5 -MOVED 8000 n1; 1 x; 3 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,4 -MOVED 16000 n5; 3 -CLUSTERDOWN The cluster is down; 5 x
    keys 100: 1 2
    keys 110: 0,3 1
    keys 111: 0 1
    keys 8000: 1 2
    keys 8010: 1 1
    keys 8011: 1 1
    keys 16000: 4,5 2
    keys 16010: 4,5 1
    keys 16011: 4,5 1
    link: 3,4 up
    n0: 0,1,4,5 primary 0-5460; 3 primary 0-5460 fail?
    n1: 0,1,4,5 primary 5461-10922; 3 primary 5461-10922 fail?
    n2: 0,1,3,4,5 primary fail
    n3: 0,1,4,5 replica of n0 fail; 3 replica of n0
    n4: 0,1,4,5 replica of n5; 3 replica of n0 fail?
    n5: 0,1,4,5 primary 10923-16383; 3 primary 10923-16383 fail?
    open: 0 [100->-n1]; 1 [100-<-n0]
    readonly 100: 0 -ASK 100 n1; 1 -MOVED 100 n0, -MOVED 100 n0, [x x]; 3 -CLUSTERDOWN The cluster is down; 4,5 -MOVED 100 n0
    readonly 8000: 0,4,5 -MOVED 8000 n1; 1 x, [x x], [x x]; 3 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1 -MOVED 16000 n5; 3 -CLUSTERDOWN The cluster is down; 4,5 x, [x x], [x x]
    replies: OK OK OK OK
    state: 0,1,4,5 ok; 3 fail
- version: valkey-9.1
  schedule: random-121 | 2,1,1 | stop 6; failover 3; failover 5 force + insert
  outcome:
    acknowledged 110: "3"
    acknowledged 8010: "5"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5 n2<n3<n5
    get 100: 0,1,2,4,5 -MOVED 100 n3; 3 x
    get 8000: 0,1,2,3,4 -MOVED 8000 n5; 5 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 16000: 2,4 2
    keys 16010: 2,4 1
    link: 0,1,4 up
    n0: 0,1,2,3,4,5 replica of n3
    n1: 0,1,2,3,4,5 replica of n5
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 primary 0-5460
    n4: 0,1,2,3,4,5 replica of n2
    n5: 0,1,2,3,4,5 primary 5461-10922
    n6: 0,1,2,3,4,5 replica of n2 fail
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n3
    readonly 8000: 0,2,3,4 -MOVED 8000 n5; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,5 -MOVED 16000 n2; 2,4 x, [x x], [x x]
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: random-122 | 2,2,2 | half 16000 2 0 im; kill 8 + insert; kill 3
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,4,5,6,7 n0<n1<n2
    get 100: 0 x; 1,2,4,5,6,7 -MOVED 100 n0
    get 8000: 0,2,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,4,5,6,7 -MOVED 16000 n2; 2 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 1,5,6 2
    keys 8010: 1,5,6 1
    keys 16000: 2,7 2
    keys 16010: 2,7 1
    link: 4,5,6,7 up
    n0: 0,1,2,4,5,6,7 primary 0-5460
    n1: 0,1,2,4,5,6,7 primary 5461-10922
    n2: 0,1,2,4,5,6,7 primary 10923-16383
    n3: 0,1,2,4,5,6,7 replica of n0 fail
    n4: 0,1,2,4,5,6,7 replica of n0
    n5: 0,1,2,4,5,6,7 replica of n1
    n6: 0,1,2,4,5,6,7 replica of n1
    n7: 0,1,2,4,5,6,7 replica of n2
    n8: 0,1,2,4,5,6,7 replica of n2 fail
    open: 0,4 [16000-<-n2]; 2,7 [16000->-n0]
    readonly 100: 0,4 x, [x x], [x x]; 1,2,5,6,7 -MOVED 100 n0
    readonly 8000: 0,2,4,7 -MOVED 8000 n1; 1,5,6 x, [x x], [x x]
    readonly 16000: 0,4 -MOVED 16000 n2, -MOVED 16000 n2, -TRYAGAIN Multiple keys request during rehashing of slot; 1,5,6 -MOVED 16000 n2; 2,7 x, [x x], [x x]
    replies: OK OK
    state: 0,1,2,4,5,6,7 ok
- version: redis-8.8
  schedule: random-126 | 1,1,1 | add 6; partition 1,6 + insert; stop 4; stop 6; stop 0 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 1 n0<n1<n2; 2,3,5 n0<n2<n4
    get 100: 1,2,3,5 -CLUSTERDOWN The cluster is down
    get 8000: 1,2,3,5 -CLUSTERDOWN The cluster is down
    get 16000: 1,2,3,5 -CLUSTERDOWN The cluster is down
    keys 100: 3 2
    keys 110: 3 1
    keys 8000: 1 2
    keys 8010: 1 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 3,5 up
    n0: 1 primary 0-5460 fail; 2,3,5 primary 0-5460 fail?
    n1: 1 primary 5461-10922; 2,3,5 primary fail
    n2: 1 primary 10923-16383 fail; 2,3,5 primary 10923-16383
    n3: 1 replica of n0 fail; 2,3,5 replica of n0
    n4: 1 replica of n1 fail; 2,3,5 primary 5461-10922 fail
    n5: 1 replica of n2 fail; 2,3,5 replica of n2
    n6: 1 primary fail?; 2,3,5 primary fail
    readonly 100: 1,2,3,5 -CLUSTERDOWN The cluster is down
    readonly 8000: 1,2,3,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 1,2,3,5 -CLUSTERDOWN The cluster is down
    state: 1,2,3,5 fail
- version: valkey-9.1
  schedule: random-126 | 1,1,1,1 | half 100 0 3 imabt; forget 1 3 + insert; failover 5 takeover + insert
  outcome:
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    epochs: 0,1,2,4,5,6 n0<n2<n5; 3,7 n0<n2<n3<n5
    get 100: 0,1,2,4,5,6 -CLUSTERDOWN Hash slot not served; 3 x; 7 -MOVED 100 n3
    get 8000: 0,1,2,4,5,6 -CLUSTERDOWN The cluster is down; 3,7 -MOVED 8000 n5
    get 16000: 0,1,2,4,5,6 -CLUSTERDOWN Hash slot not served; 3 x; 7 -MOVED 16000 n3
    keys 100: 3,7 2
    keys 8000: 1,5 2
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    link: 1,4,6,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-99 101-4095
    n1: 0,1,2,3,4,5,6,7 replica of n5
    n2: 0,1,2,3,4,5,6,7 primary 8192-12287
    n3: 3,7 primary 100 12288-16383
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 primary 4096-8191
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,4,5,6 replica of -; 3,7 replica of n3
    readonly 100: 0,1,2,4,5,6 -CLUSTERDOWN Hash slot not served; 3,7 x, [x x], [x x]
    readonly 8000: 0,1,2,4,5,6 -CLUSTERDOWN The cluster is down; 3,7 -MOVED 8000 n5
    readonly 16000: 0,1,2,4,5,6 -CLUSTERDOWN Hash slot not served; 3,7 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 0,1,2,4,5,6 fail; 3,7 ok
- version: valkey-9.1
  schedule: random-127 | 1,1,1 | half 100 0 1 imab + insert; failover 5 takeover + insert; partition 1,4 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "5"
    acknowledged 16012: "5"
    epochs: 0,1,2,3,4,5 n0<n1<n5
    get 100: 0,1,2,3,4,5 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,3,4,5 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,3,4,5 -CLUSTERDOWN The cluster is down
    keys 100: 1,4 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 112: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 8012: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    keys 16012: 2,5 1
    link: 2,3,4 up
    n0: 0,2,3,5 primary 0-5460; 1,4 primary 0-5460 fail?
    n1: 0,2,3,5 primary 5461-10922 fail; 1,4 primary 5461-10922
    n2: 0,2,3,5 replica of n5; 1,4 replica of n5 fail?
    n3: 0,2,3,5 replica of n0; 1,4 replica of n0 fail?
    n4: 0,2,3,5 replica of n1 fail; 1,4 replica of n1
    n5: 0,2,3,5 primary 10923-16383; 1,4 primary 10923-16383 fail?
    open: 0,3 [100->-n1]; 1,4 [100-<-n0]
    readonly 100: 0,1,2,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,2,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,3,4,5 -CLUSTERDOWN The cluster is down
    replies: OK OK OK OK
    state: 0,1,2,3,4,5 fail
- version: valkey-9.1
  schedule: random-120 | 1,1,1,1 | stop 0; partition 1 + insert; heal; kill 4; failover 7 + insert
  outcome:
    acknowledged 110: "4"
    acknowledged 8010: "1"
    acknowledged 16010: "3"
    epochs: 1,2,3,5,6,7 n2<n4<n5<n7
    get 100: 1,2,3,5,6,7 -CLUSTERDOWN The cluster is down
    get 8000: 1,2,3,5,6,7 -CLUSTERDOWN The cluster is down
    get 16000: 1,2,3,5,6,7 -CLUSTERDOWN The cluster is down
    keys 8000: 1,5 2
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    link: 1,3,6 up
    n0: 1,2,3,5,6,7 primary fail
    n1: 1,2,3,5,6,7 replica of n5
    n2: 1,2,3,5,6,7 primary 8192-12287
    n3: 1,2,3,5,6,7 replica of n7
    n4: 1,2,3,5,6,7 primary 0-4095 fail
    n5: 1,2,3,5,6,7 primary 4096-8191
    n6: 1,2,3,5,6,7 replica of n2
    n7: 1,2,3,5,6,7 primary 12288-16383
    readonly 100: 1,2,3,5,6,7 -CLUSTERDOWN The cluster is down
    readonly 8000: 1,2,3,5,6,7 -CLUSTERDOWN The cluster is down
    readonly 16000: 1,2,3,5,6,7 -CLUSTERDOWN The cluster is down
    state: 1,2,3,5,6,7 fail
- version: valkey-9.1
  schedule: random-123 | 1,1,1,1 | kill 3; kill 1; forget 4 3; kill 0 + insert; failover 6 force
  outcome:
    acknowledged 8010: "5"
    acknowledged 16010: "7"
    epochs: 2,4,5,6,7 n7<n5<n4<n6
    get 100: 2,5,6,7 -MOVED 100 n4; 4 x
    get 8000: 2,4,6,7 -MOVED 8000 n5; 5 x
    get 16000: 2,4,5,6 -MOVED 16000 n7; 7 x
    keys 100: 4 2
    keys 8000: 5 2
    keys 8010: 5 1
    keys 16000: 7 2
    keys 16010: 7 1
    link: 2 up
    n0: 2,4,5,6,7 primary fail
    n1: 2,4,5,6,7 primary fail
    n2: 2,4,5,6,7 replica of n6
    n4: 2,4,5,6,7 primary 0-4095
    n5: 2,4,5,6,7 primary 4096-8191
    n6: 2,4,5,6,7 primary 8192-12287
    n7: 2,4,5,6,7 primary 12288-16383
    readonly 100: 2,5,6,7 -MOVED 100 n4; 4 x, [x x], [x x]
    readonly 8000: 2,4,6,7 -MOVED 8000 n5; 5 x, [x x], [x x]
    readonly 16000: 2,4,5,6 -MOVED 16000 n7; 7 x, [x x], [x x]
    state: 2,4,5,6,7 ok
- version: redis-8.8
  schedule: random-129 | 2,2,2 | forget 0,1,2,3,4,6,7,8 5; failover 6 takeover + insert; restart 8 + insert; partition 3 + insert; heal; kill 2
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8010: "6"
    acknowledged 8011: "6"
    acknowledged 8012: "6"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    acknowledged 16012: "2"
    epochs: 0,1,3,4,5,6,7,8 n0<n6<n8
    get 100: 0 x; 1,3,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,1,3,4,5,7,8 -MOVED 8000 n6; 6 x
    get 16000: 0,1,3,4,5,6,7 -MOVED 16000 n8; 8 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 111: 0,3,4 1
    keys 112: 0,3,4 1
    keys 8000: 1,5,6 2
    keys 8010: 1,5,6 1
    keys 8011: 1,5,6 1
    keys 8012: 1,5,6 1
    keys 16000: 7,8 2
    keys 16010: 7,8 1
    keys 16011: 7,8 1
    keys 16012: 7,8 1
    link: 1,3,4,5,7 up
    n0: 0,1,3,4,5,6,7,8 primary 0-5460
    n1: 0,1,3,4,5,6,7,8 replica of n6
    n2: 0,1,3,4,5,6,7,8 primary fail
    n3: 0,1,3,4,5,6,7,8 replica of n0
    n4: 0,1,3,4,5,6,7,8 replica of n0
    n5: 5 replica of n6
    n6: 0,1,3,4,5,6,7,8 primary 5461-10922
    n7: 0,1,3,4,5,6,7,8 replica of n8
    n8: 0,1,3,4,5,6,7,8 primary 10923-16383
    readonly 100: 0,3,4 x, [x x], [x x]; 1,5,6,7,8 -MOVED 100 n0
    readonly 8000: 0,3,4,7,8 -MOVED 8000 n6; 1,5,6 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,6 -MOVED 16000 n8; 7,8 x, [x x], [x x]
    state: 0,1,3,4,5,6,7,8 ok
- version: valkey-9.1
  schedule: random-124 | 1,1,1,1 | failover 7; half 16000 7 1 imabt; half 16000 1 2 im; stop 0 + insert; cont 0 + insert; forget 0,1,2,3,5,6,7 4
  unsettled: true
  outcome:
    acknowledged 111: "4"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "7"
    acknowledged 16011: "7"
    epochs: 0,4 n2<n7<n1<n4; 1,2,3,5,6,7 n2<n7<n1
    get 100: 0 -MOVED 100 n4; 1,2,3,5,6,7 -CLUSTERDOWN Hash slot not served; 4 x
    get 8000: 0,4 -MOVED 8000 n1; 1,2,3,5,6,7 -CLUSTERDOWN The cluster is down
    get 16000: 0,4 -MOVED 16000 n1; 1,2,3,5,6,7 -CLUSTERDOWN The cluster is down
    keys 100: 0,4 2
    keys 111: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 1,5 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    link: 0,3,5,6 up
    n0: 0,4 replica of n4; 1,2,3,5,6,7 replica of -
    n1: 0,1,2,3,4,5,6,7 primary 4096-8191 16000
    n2: 0,1,2,3,4,5,6,7 primary 8192-12287
    n3: 0,1,2,3,4,5,6,7 replica of n7
    n4: 0,4 primary 0-4095
    n5: 0,1,2,3,4,5,6,7 replica of n1
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,3,4,5,6,7 primary 12288-15999 16001-16383
    open: 1,5 [16000->-n2]; 2,6 [16000-<-n1]
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6,7 -CLUSTERDOWN Hash slot not served
    readonly 8000: 0,4 -MOVED 8000 n1; 1,2,3,5,6,7 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,4 -MOVED 16000 n1; 1,2,3,5,6,7 -CLUSTERDOWN The cluster is down
    replies: OK OK OK OK OK OK OK
    state: 0,4 ok; 1,2,3,5,6,7 fail
- version: valkey-9.1
  schedule: random-128 | 1,1,1 | forget 2 0 + insert; add 6; forget 0,1,2,3,4,6 5; failover 3 takeover; half 100 3 2 imabt
  unsettled: true
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    epochs: 0,1,2,3,4,5,6 n1<n3<n2
    get 100: 0,1,3,4,5,6 -MOVED 100 n2; 2 x
    get 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 x
    keys 100: 2,5 2
    keys 110: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 2,5 2
    link: 0,4,5 up
    n0: 0 replica of n3
    n1: 0,1,2,3,4,5,6 primary 5461-10922
    n2: 0,1,2,3,4,5,6 primary 100 10923-16383
    n3: 0,1,2,3,4,5,6 primary 0-99 101-5460
    n4: 0,1,2,3,4,5,6 replica of n1
    n5: 5 replica of n2
    n6: 0,1,2,3,4,5,6 primary
    readonly 100: 0,1,3,4,6 -MOVED 100 n2; 2,5 x, [x x], [x x]
    readonly 8000: 0,2,3,5,6 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4,6 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 0,1,2,3,4,5,6 ok
- version: valkey-9.1
  schedule: random-125 | 2,1,1 | failover 6 takeover; partition 0 + insert; heal; stop 0 + insert; forget 1,2,4,5,6 3 + insert; kill 1
  unsettled: true
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "4"
    acknowledged 112: "4"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 16010: "6"
    acknowledged 16011: "6"
    acknowledged 16012: "6"
    epochs: 2,3,4,5,6 n6<n4<n5
    get 100: 2,3,5,6 -MOVED 100 n4; 4 x
    get 8000: 2,3,4,6 -MOVED 8000 n5; 5 x
    get 16000: 2,3,4,5 -MOVED 16000 n6; 6 x
    keys 100: 3,4 2
    keys 111: 3,4 1
    keys 112: 3,4 1
    keys 8000: 5 2
    keys 8010: 5 1
    keys 8011: 5 1
    keys 8012: 5 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    keys 16011: 2,6 1
    keys 16012: 2,6 1
    link: 2,3 up
    n0: 2,3,4,5,6 replica of n4 fail
    n1: 2,3,4,5,6 primary fail
    n2: 2,3,4,5,6 replica of n6
    n3: 3 replica of n4
    n4: 2,3,4,5,6 primary 0-5460
    n5: 2,3,4,5,6 primary 5461-10922
    n6: 2,3,4,5,6 primary 10923-16383
    readonly 100: 2,5,6 -MOVED 100 n4; 3,4 x, [x x], [x x]
    readonly 8000: 2,3,4,6 -MOVED 8000 n5; 5 x, [x x], [x x]
    readonly 16000: 2,6 x, [x x], [x x]; 3,4,5 -MOVED 16000 n6
    state: 2,3,4,5,6 ok
- version: redis-7.0
  schedule: random-130 | 1,1,1 | partition 1 + insert; restart 0; failover 5 takeover
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,2,3,4,5 n0<n4<n5; 1 n0<n1<n2
    get 100: 0 nil; 1 -CLUSTERDOWN The cluster is down; 2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,5 -MOVED 8000 n4; 1 -CLUSTERDOWN The cluster is down; 4 x
    get 16000: 0,2,3,4 -MOVED 16000 n5; 1 -CLUSTERDOWN The cluster is down; 5 x
    keys 8000: 1,4 2
    keys 8010: 1 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 2,3 up
    n0: 0,2,3,4,5 primary 0-5460; 1 primary 0-5460 fail?
    n1: 0,2,3,4,5 primary fail; 1 primary 5461-10922
    n2: 0,2,3,4,5 replica of n5; 1 primary 10923-16383 fail?
    n3: 0,2,3,4,5 replica of n0; 1 replica of n0 fail?
    n4: 0,2,3,4,5 primary 5461-10922; 1 replica of n1 fail?
    n5: 0,2,3,4,5 primary 10923-16383; 1 replica of n2 fail?
    readonly 100: 0,3 nil, [nil nil], [nil nil]; 1 -CLUSTERDOWN The cluster is down; 2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n4; 1 -CLUSTERDOWN The cluster is down; 4 x, [x x], [x x]
    readonly 16000: 0,3,4 -MOVED 16000 n5; 1 -CLUSTERDOWN The cluster is down; 2,5 x, [x x], [x x]
    state: 0,2,3,4,5 ok; 1 fail
- version: valkey-9.1
  schedule: random-139 | 1,1,1 | partition 3,5 + insert; half 16000 2 1 m + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4,5 n0<n1<n2
    get 100: 0 x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    link: 3,4,5 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    open: 5 [16000->-n1]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: -NOREPLICAS
    state: 0,1,2,3,4,5 ok
- version: redis-7.0
  schedule: random-134 | 1,1,1 | half 8000 1 2 ima; stop 1 + insert; partition 2,3 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8011: "4"
    acknowledged 16010: "2"
    epochs: 0,4,5 n0<n4<n5; 2 n0<n1<n2<n4; 3 n0<n2<n4
    get 100: 0 x; 2,3 -CLUSTERDOWN The cluster is down; 4,5 -MOVED 100 n0
    get 8000: 0,5 -MOVED 8000 n4; 2,3 -CLUSTERDOWN The cluster is down; 4 nil, x
    get 16000: 0,4 -MOVED 16000 n5; 2,3 -CLUSTERDOWN The cluster is down; 5 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0 1
    keys 8000: 2,4,5 1
    keys 8011: 4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 3 up
    n0: 0,4,5 primary 0-5460; 2,3 primary 0-5460 fail?
    n1: 0,3,4,5 primary fail; 2 primary 8000 fail
    n2: 0,4,5 primary fail; 2,3 primary 10923-16383
    n3: 0,4,5 replica of n0 fail; 2,3 replica of n0
    n4: 0,4,5 primary 5461-10922; 2 primary 5461-7999 8001-10922 fail?; 3 primary 5461-10922 fail?
    n5: 0,4,5 primary 10923-16383; 2,3 replica of n2 fail?
    open: 2 [8000-<-n1]
    readonly 100: 0 x, [x x], [x x]; 2,3 -CLUSTERDOWN The cluster is down; 4,5 -MOVED 100 n0
    readonly 8000: 0,5 -MOVED 8000 n4; 2,3 -CLUSTERDOWN The cluster is down; 4 nil, [nil x], [nil x]
    readonly 16000: 0,4 -MOVED 16000 n5; 2,3 -CLUSTERDOWN The cluster is down; 5 x, [x x], [x x]
    replies: OK OK OK
    state: 0,4,5 ok; 2,3 fail
- version: redis-7.0
  schedule: random-136 | 1,1,1,1 | kill 4; start 4; half 100 0 3 ima
  outcome:
    epochs: 0,1,2,3,4,5,6,7 n0<n1<n2<n3
    get 100: 0 -ASK 100 n3, x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,5,6,7 -MOVED 16000 n3; 3 x
    keys 100: 0,3,4,7 1
    keys 8000: 1,5 2
    keys 16000: 3,7 2
    link: 4,5,6,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-4095
    n1: 0,1,2,3,4,5,6,7 primary 4096-8191
    n2: 0,1,2,3,4,5,6,7 primary 8192-12287
    n3: 0,1,2,3,4,5,6,7 primary 12288-16383
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 replica of n1
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,3,4,5,6,7 replica of n3
    open: 0 [100->-n3]; 3 [100-<-n0]
    readonly 100: 0 -ASK 100 n3, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 1,2,5,6,7 -MOVED 100 n0; 3 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot; 4 nil, [nil x], [nil x]
    readonly 8000: 0,2,3,4,6,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,2,4,5,6 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    replies: OK OK OK
    state: 0,1,2,3,4,5,6,7 ok
- version: redis-8.8
  schedule: random-130 | 1,1,1,1 | half 16000 3 0 imabt; kill 4; failover 7 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "7"
    epochs: 0,1,2,3,5,6,7 n1<n2<n0<n7
    get 100: 0 x; 1,2,3,5,6,7 -MOVED 100 n0
    get 8000: 0,2,3,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0 x; 1,2,3,5,6,7 -MOVED 16000 n0
    keys 100: 0 2
    keys 110: 0 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 16000: 0 2
    keys 16010: 3,7 1
    link: 3,5,6 up
    n0: 0,1,2,3,5,6,7 primary 0-4095 16000
    n1: 0,1,2,3,5,6,7 primary 4096-8191
    n2: 0,1,2,3,5,6,7 primary 8192-12287
    n3: 0,1,2,3,5,6,7 replica of n7
    n4: 0,1,2,3,5,6,7 replica of n0 fail
    n5: 0,1,2,3,5,6,7 replica of n1
    n6: 0,1,2,3,5,6,7 replica of n2
    n7: 0,1,2,3,5,6,7 primary 12288-15999 16001-16383
    readonly 100: 0 x, [x x], [x x]; 1,2,3,5,6,7 -MOVED 100 n0
    readonly 8000: 0,2,3,6,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0 x, [x x], [x x]; 1,2,3,5,6,7 -MOVED 16000 n0
    replies: OK OK OK OK OK
    state: 0,1,2,3,5,6,7 ok
- version: redis-8.8
  schedule: random-132 | 1,1,1,1 | forget 0,1,2,3,4,5,6 7; add 8; partition 8 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "3"
    epochs: 0,1,2,3,4,5,6,7,8 n0<n1<n2<n3
    get 100: 0 x; 1,2,3,4,5,6,7 -MOVED 100 n0; 8 -CLUSTERDOWN The cluster is down
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x; 8 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,4,5,6,7 -MOVED 16000 n3; 3 x; 8 -CLUSTERDOWN The cluster is down
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    link: 4,5,6,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-4095; 8 primary 0-4095 fail?
    n1: 0,1,2,3,4,5,6,7 primary 4096-8191; 8 primary 4096-8191 fail?
    n2: 0,1,2,3,4,5,6,7 primary 8192-12287; 8 primary 8192-12287 fail?
    n3: 0,1,2,3,4,5,6,7 primary 12288-16383; 8 primary 12288-16383 fail?
    n4: 0,1,2,3,4,5,6,7 replica of n0; 8 replica of n0 fail?
    n5: 0,1,2,3,4,5,6,7 replica of n1; 8 replica of n1 fail?
    n6: 0,1,2,3,4,5,6,7 replica of n2; 8 replica of n2 fail?
    n7: 7 replica of n3
    n8: 0,1,2,3,4,5,6,7 primary fail; 8 primary
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6,7 -MOVED 100 n0; 8 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,2,3,4,6,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]; 8 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,4,5,6 -MOVED 16000 n3; 3,7 x, [x x], [x x]; 8 -CLUSTERDOWN The cluster is down
    state: 0,1,2,3,4,5,6,7 ok; 8 fail
- version: redis-7.0
  schedule: random-137 | 1,1,1,1 | half 8000 1 2 im + insert; stop 0 + insert; half 100 4 3 im + insert; cont 0 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 112: "4"
    acknowledged 113: "4"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 8013: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    acknowledged 16012: "3"
    acknowledged 16013: "3"
    epochs: 0,1,2,3,4,5,6,7 n1<n2<n3<n4
    get 100: 0,1,2,3,5,6,7 -MOVED 100 n4; 4 x
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,5,6,7 -MOVED 16000 n3; 3 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 112: 0,4 1
    keys 113: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 8012: 1,5 1
    keys 8013: 1,5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    keys 16012: 3,7 1
    keys 16013: 3,7 1
    link: 0,5,6,7 up
    n0: 0,1,2,3,4,5,6,7 replica of n4
    n1: 0,1,2,3,4,5,6,7 primary 4096-8191
    n2: 0,1,2,3,4,5,6,7 primary 8192-12287
    n3: 0,1,2,3,4,5,6,7 primary 12288-16383
    n4: 0,1,2,3,4,5,6,7 primary 0-4095
    n5: 0,1,2,3,4,5,6,7 replica of n1
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,3,4,5,6,7 replica of n3
    open: 1 [8000->-n2]; 2 [8000-<-n1]; 3 [100-<-n4]; 4 [100->-n3]
    readonly 100: 0,4 x, [x x], [x x]; 1,2,5,6,7 -MOVED 100 n4; 3 -MOVED 100 n4, -MOVED 100 n4, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 8000: 0,3,4,6,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]; 2 -MOVED 8000 n1, -MOVED 8000 n1, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 16000: 0,1,2,4,5,6 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    replies: OK OK OK OK
    state: 0,1,2,3,4,5,6,7 ok
- version: redis-7.0
  schedule: random-138 | 2,2,2 | partition 2 + insert; kill 3 + insert; heal; half 100 0 7 i
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "7"
    epochs: 0,1,2,4,5,6,7,8 n0<n1<n7
    get 100: 0 x; 1,2,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,2,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,5,6,8 -MOVED 16000 n7; 7 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 8000: 1,5,6 2
    keys 8010: 1,5,6 1
    keys 8011: 1,5,6 1
    keys 16000: 2,7,8 2
    keys 16011: 2,7,8 1
    link: 2,4,5,6,8 up
    n0: 0,1,2,4,5,6,7,8 primary 0-5460
    n1: 0,1,2,4,5,6,7,8 primary 5461-10922
    n2: 0,1,2,4,5,6,7,8 replica of n7
    n3: 0,1,2,4,5,6,7,8 replica of n0 fail
    n4: 0,1,2,4,5,6,7,8 replica of n0
    n5: 0,1,2,4,5,6,7,8 replica of n1
    n6: 0,1,2,4,5,6,7,8 replica of n1
    n7: 0,1,2,4,5,6,7,8 primary 10923-16383
    n8: 0,1,2,4,5,6,7,8 replica of n7
    open: 7 [100-<-n0]
    readonly 100: 0,4 x, [x x], [x x]; 1,2,5,6,8 -MOVED 100 n0; 7 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 8000: 0,2,4,7,8 -MOVED 8000 n1; 1,5,6 x, [x x], [x x]
    readonly 16000: 0,1,4,5,6 -MOVED 16000 n7; 2,7,8 x, [x x], [x x]
    replies: OK
    state: 0,1,2,4,5,6,7,8 ok
- version: redis-8.8
  schedule: random-134 | 2,1,1 | replicate 6 1; add 7 0 + insert; forget 0,2,3,4,5,6,7 1; kill 1
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,2,3,4,7 n0<n2; 5,6 n0<n1<n2
    get 100: 0,2,3,4,7 -CLUSTERDOWN The cluster is down; 5,6 -MOVED 100 n0
    get 8000: 0,2,3,4,7 -CLUSTERDOWN Hash slot not served; 5,6 -MOVED 8000 n1
    get 16000: 0,2,3,4,7 -CLUSTERDOWN The cluster is down; 5,6 -MOVED 16000 n2
    keys 100: 0,3,4,7 2
    keys 110: 0,3,4,7 1
    keys 8000: 5,6 2
    keys 8010: 5,6 1
    keys 16000: 2 2
    keys 16010: 2 1
    link: 3,4,7 up; 5,6 down
    n0: 0,2,3,4,5,6,7 primary 0-5460
    n1: 5,6 primary 5461-10922 fail?
    n2: 0,2,3,4,5,6,7 primary 10923-16383
    n3: 0,2,3,4,5,6,7 replica of n0
    n4: 0,2,3,4,5,6,7 replica of n0
    n5: 0,2,3,4,7 replica of -; 5,6 replica of n1
    n6: 0,2,3,4,7 replica of -; 5,6 replica of n1
    n7: 0,2,3,4,5,6,7 replica of n0
    readonly 100: 0,2,3,4,7 -CLUSTERDOWN The cluster is down; 5,6 -MOVED 100 n0
    readonly 8000: 0,2,3,4,7 -CLUSTERDOWN Hash slot not served; 5,6 x, [x x], [x x]
    readonly 16000: 0,2,3,4,7 -CLUSTERDOWN The cluster is down; 5,6 -MOVED 16000 n2
    state: 0,2,3,4,7 fail; 5,6 ok
- version: redis-7.0
  schedule: random-135 | 1,1,1,1 | restart 4; kill 5 + insert; kill 6 + insert; start 6; half 16000 3 2 imab
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    epochs: 0,1,2,3,4,6,7 n0<n1<n2<n3
    get 100: 0 x; 1,2,3,4,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,6,7 -MOVED 16000 n3; 3 -ASK 16000 n2
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 8000: 1 2
    keys 8010: 1 1
    keys 8011: 1 1
    keys 16000: 2,6 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    link: 4,6,7 up
    n0: 0,1,2,3,4,6,7 primary 0-4095
    n1: 0,1,2,3,4,6,7 primary 4096-8191
    n2: 0,1,2,3,4,6,7 primary 8192-12287
    n3: 0,1,2,3,4,6,7 primary 12288-16383
    n4: 0,1,2,3,4,6,7 replica of n0
    n5: 0,1,2,3,4,6,7 replica of n1 fail
    n6: 0,1,2,3,4,6,7 replica of n2
    n7: 0,1,2,3,4,6,7 replica of n3
    open: 2 [16000-<-n3]; 3 [16000->-n2]
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,6,7 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6,7 -MOVED 8000 n1; 1 x, [x x], [x x]
    readonly 16000: 0,1,4,6 -MOVED 16000 n3; 2 -MOVED 16000 n3, -MOVED 16000 n3, [x x]; 3 -ASK 16000 n2; 7 nil, [nil nil], [nil nil]
    replies: OK OK OK OK
    state: 0,1,2,3,4,6,7 ok
- version: redis-7.0
  schedule: random-139 | 2,1,1 | restart 3; partition 0,2,5 + insert; heal; half 8000 5 2 imabs; stop 5 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,3,4,6 n0<n2<n1; 2 n0<n2<n5<n1
    get 100: 0 x; 1,3,4,6 -MOVED 100 n0; 2 -CLUSTERDOWN The cluster is down
    get 8000: 0,3,4,6 -MOVED 8000 n1; 1 nil; 2 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,3,4,6 -MOVED 16000 n2; 2 -CLUSTERDOWN The cluster is down
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 2,6 2
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    keys 16011: 2,6 1
    link: 3,4,6 up
    n0: 0,1,2,3,4,6 primary 0-5460
    n1: 0,1,3,4,6 primary 5461-10922; 2 primary 5461-7999 8001-10922
    n2: 0,1,2,3,4,6 primary 10923-16383
    n3: 0,1,2,3,4,6 replica of n0
    n4: 0,1,2,3,4,6 replica of n1
    n5: 0,1,3,4,6 primary fail; 2 primary 8000 fail
    n6: 0,1,2,3,4,6 replica of n2
    open: 2 [8000-<-n5]
    readonly 100: 0,3 x, [x x], [x x]; 1,4,6 -MOVED 100 n0; 2 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,3,6 -MOVED 8000 n1; 1,4 nil, [nil nil], [nil nil]; 2 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2 -CLUSTERDOWN The cluster is down; 6 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 0,1,3,4,6 ok; 2 fail
- version: redis-7.0
  schedule: random-131 | 1,1,1,1 | add 8 3; half 16000 3 0 m + insert; half 16000 3 2 imab + insert; forget 1 5; replicate 7 1; replicate 6 0
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    epochs: 0,1,2,3,4,5,6,7,8 n0<n1<n2<n3
    get 100: 0 x; 1,2,3,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,5,6,7,8 -MOVED 16000 n3; 3 -ASK 16000 n2
    keys 100: 0,4,6 2
    keys 110: 0,4,6 1
    keys 111: 0,4,6 1
    keys 8000: 1,5,7 2
    keys 8010: 1,5,7 1
    keys 8011: 1,5,7 1
    keys 16000: 2 2
    keys 16010: 3,8 1
    keys 16011: 3,8 1
    link: 4,5,6,7,8 up
    n0: 0,1,2,3,4,5,6,7,8 primary 0-4095
    n1: 0,1,2,3,4,5,6,7,8 primary 4096-8191
    n2: 0,1,2,3,4,5,6,7,8 primary 8192-12287
    n3: 0,1,2,3,4,5,6,7,8 primary 12288-16383
    n4: 0,1,2,3,4,5,6,7,8 replica of n0
    n5: 0,2,3,4,5,6,7,8 replica of n1
    n6: 0,1,2,3,4,5,6,7,8 replica of n0
    n7: 0,1,2,3,4,5,6,7,8 replica of n1
    n8: 0,1,2,3,4,5,6,7,8 replica of n3
    open: 2 [16000-<-n3]; 3 [16000->-n2]
    readonly 100: 0,4,6 x, [x x], [x x]; 1,2,3,5,7,8 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6,8 -MOVED 8000 n1; 1,5,7 x, [x x], [x x]
    readonly 16000: 0,1,4,5,6,7 -MOVED 16000 n3; 2 -MOVED 16000 n3, -MOVED 16000 n3, [x x]; 3 -ASK 16000 n2; 8 nil, [nil nil], [nil nil]
    replies: OK OK OK OK OK
    state: 0,1,2,3,4,5,6,7,8 ok
- version: redis-7.0
  schedule: random-132 | 2,2,2 | forget 5 1; failover 6; failover 8; kill 4 + insert; partition 0,2,6 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "6"
    acknowledged 8011: "6"
    acknowledged 16010: "8"
    acknowledged 16011: "8"
    epochs: 0,1,2,3,5,6,7,8 n0<n6<n2
    get 100: 0 x; 1,2,3,5,6,7,8 -MOVED 100 n0
    get 8000: 0,1,2,3,5,7,8 -MOVED 8000 n6; 6 x
    get 16000: 0,1,3,5,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,5,6 2
    keys 8010: 1,5,6 1
    keys 8011: 1,5,6 1
    keys 16000: 2,7,8 2
    keys 16010: 2,7,8 1
    link: 1,3,5,7,8 up
    n0: 0,1,2,3,5,6,7,8 primary 0-5460
    n1: 0,1,2,3,5,6,7,8 replica of n6
    n2: 0,1,2,3,5,6,7,8 primary 10923-16383
    n3: 0,1,2,3,5,6,7,8 replica of n0
    n4: 0,1,2,3,5,6,7,8 replica of n0 fail
    n5: 0,1,2,3,5,6,7,8 replica of n6
    n6: 0,1,2,3,5,6,7,8 primary 5461-10922
    n7: 0,1,2,3,5,6,7,8 replica of n2
    n8: 0,1,2,3,5,6,7,8 replica of n2
    readonly 100: 0,3 x, [x x], [x x]; 1,2,5,6,7,8 -MOVED 100 n0
    readonly 8000: 0,2,3,7,8 -MOVED 8000 n6; 1,5,6 x, [x x], [x x]
    readonly 16000: 0,1,3,5,6 -MOVED 16000 n2; 2,7,8 x, [x x], [x x]
    state: 0,1,2,3,5,6,7,8 ok
- version: redis-8.8
  schedule: random-131 | 1,1,1,1 | restart 1; add 8; half 100 0 2 imabs + insert; failover 6 + insert; stop 3 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    epochs: 0,1,2,4,5,6,7,8 n0<n1<n6<n7
    get 100: 0 -MOVED 100 n6; 1,2,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,2,4,5,6,7,8 -MOVED 8000 n1; 1 nil
    get 16000: 0,1,2,4,5,6,8 -MOVED 16000 n7; 7 x
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 112: 0,4 1
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 8012: 1,5 1
    keys 16000: 7 2
    keys 16010: 7 1
    keys 16011: 7 1
    link: 2,4,5 up
    n0: 0 primary 0-99 101-4095; 1,2,4,5,6,7,8 primary 0-4095
    n1: 0,1,2,4,5,6,7,8 primary 4096-8191
    n2: 0,1,2,4,5,6,7,8 replica of n6
    n3: 0,1,2,4,5,6,7,8 primary fail
    n4: 0,1,2,4,5,6,7,8 replica of n0
    n5: 0,1,2,4,5,6,7,8 replica of n1
    n6: 0 primary 100 8192-12287; 1,2,4,5,6,7,8 primary 8192-12287
    n7: 0,1,2,4,5,6,7,8 primary 12288-16383
    n8: 0,1,2,4,5,6,7,8 primary
    readonly 100: 0 -MOVED 100 n6; 1,2,5,6,7,8 -MOVED 100 n0; 4 nil, [nil nil], [nil nil]
    readonly 8000: 0,2,4,6,7,8 -MOVED 8000 n1; 1,5 nil, [nil nil], [nil nil]
    readonly 16000: 0,1,2,4,5,6,8 -MOVED 16000 n7; 7 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 0,1,2,4,5,6,7,8 ok
- version: redis-7.0
  schedule: random-133 | 2,2,2 | failover 3 force; forget 0,1,2,3,4,5,6,8 7 + insert; kill 1 + insert; half 16000 2 3 imabs; failover 8 takeover; failover 4 force
  outcome:
    acknowledged 110: "3"
    acknowledged 111: "3"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,2,3,4,5,6,7,8 n6<n8<n4
    get 100: 0,2,3,5,6,7,8 -MOVED 100 n4; 4 x
    get 8000: 0,2,3,4,5,7,8 -MOVED 8000 n6; 6 x
    get 16000: 0,2,3,4,5,6,7 -MOVED 16000 n8; 8 nil
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 111: 0,3,4 1
    keys 8000: 5,6 2
    keys 8010: 5,6 1
    keys 16000: 0,3,4 2
    keys 16010: 2,7,8 1
    keys 16011: 2,7,8 1
    link: 0,2,3,5,7 up
    n0: 0,2,3,4,5,6,7,8 replica of n4
    n1: 0,2,3,4,5,6,8 primary fail; 7 primary fail?
    n2: 0,2,3,4,5,6,7,8 replica of n8
    n3: 0,2,3,4,5,6,7,8 replica of n4
    n4: 0,2,3,4,5,6,7,8 primary 0-5460
    n5: 0,2,3,4,5,6,7,8 replica of n6
    n6: 0,2,3,4,5,6,7,8 primary 5461-10922
    n7: 7 replica of n8
    n8: 0,2,3,4,5,6,7,8 primary 10923-16383
    readonly 100: 0,3,4 x, [x x], [x x]; 2,5,6,7,8 -MOVED 100 n4
    readonly 8000: 0,2,3,4,7,8 -MOVED 8000 n6; 5,6 x, [x x], [x x]
    readonly 16000: 0,3,4,5,6 -MOVED 16000 n8; 2,7,8 nil, [nil nil], [nil nil]
    replies: OK OK OK OK OK
    state: 0,2,3,4,5,6,7,8 ok
- version: redis-8.8
  schedule: random-133 | 2,1,1 | failover 6 takeover + insert; failover 5; kill 4; partition 3,5 + insert; restart 2
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "5"
    acknowledged 16010: "6"
    acknowledged 16011: "6"
    epochs: 0,1,2,6 n0<n6<n1; 3,5 n0<n6<n5
    get 100: 0 x; 1,2,6 -MOVED 100 n0; 3,5 -CLUSTERDOWN The cluster is down
    get 8000: 0,2,6 -MOVED 8000 n1; 1 x; 3,5 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2 -MOVED 16000 n6; 3,5 -CLUSTERDOWN The cluster is down; 6 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 5 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    keys 16011: 2,6 1
    link: 2,3 up
    n0: 0,1,2,6 primary 0-5460; 3,5 primary 0-5460 fail?
    n1: 0,1,2,6 primary 5461-10922; 3,5 replica of n5 fail?
    n2: 0,1,2,6 replica of n6; 3,5 replica of n6 fail?
    n3: 0,1,2,6 replica of n0 fail; 3,5 replica of n0
    n4: 0,1,2,3,5,6 replica of n0 fail
    n5: 0,1,2,6 primary fail; 3,5 primary 5461-10922
    n6: 0,1,2,6 primary 10923-16383; 3,5 primary 10923-16383 fail?
    readonly 100: 0 x, [x x], [x x]; 1,2,6 -MOVED 100 n0; 3,5 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,2,6 -MOVED 8000 n1; 1 x, [x x], [x x]; 3,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1 -MOVED 16000 n6; 2,6 x, [x x], [x x]; 3,5 -CLUSTERDOWN The cluster is down
    state: 0,1,2,6 ok; 3,5 fail
- version: redis-8.8
  schedule: random-136 | 1,1,1 | add 6 2; half 8000 1 0 imabs; partition 1,2 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6 n0<n1<n2
    get 100: 0,1,2,3,4,5,6 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,3,4,5,6 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,3,4,5,6 -CLUSTERDOWN The cluster is down
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 0 2
    keys 8010: 1 1
    keys 16000: 2,5,6 2
    keys 16010: 2 1
    link: 3,4,5,6 up
    n0: 0,3,4,5,6 primary 0-5460; 1 primary 0-5460 8000 fail; 2 primary 0-5460 fail
    n1: 0,3,4,5,6 primary 5461-10922 fail?; 1 primary 5461-7999 8001-10922; 2 primary 5461-10922
    n2: 0,3,4,5,6 primary 10923-16383 fail?; 1,2 primary 10923-16383
    n3: 0,3,4,5,6 replica of n0; 1,2 replica of n0 fail
    n4: 0,3,4,5,6 replica of n1; 1,2 replica of n1 fail
    n5: 0,3,4,5,6 replica of n2; 1,2 replica of n2 fail
    n6: 0,3,4,5,6 replica of n2; 1,2 replica of n2 fail
    open: 0 [8000-<-n1]
    readonly 100: 0,1,2,3,4,5,6 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,2,3,4,5,6 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,3,4,5,6 -CLUSTERDOWN The cluster is down
    replies: OK OK OK OK OK
    state: 0,1,2,3,4,5,6 fail
- version: redis-8.8
  schedule: random-135 | 1,1,1 | partition 0,3,5 + insert; heal; kill 2; add 6 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "5"
    epochs: 0,1,3,4,5,6 n0<n1<n5
    get 100: 0 x; 1,3,4,5,6 -MOVED 100 n0
    get 8000: 0,3,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,6 -MOVED 16000 n5; 5 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 5 2
    keys 16010: 5 1
    keys 16011: 5 1
    link: 3,4 up
    n0: 0,1,3,4,5,6 primary 0-5460
    n1: 0,1,3,4,5,6 primary 5461-10922
    n2: 0,1,3,4,5,6 primary fail
    n3: 0,1,3,4,5,6 replica of n0
    n4: 0,1,3,4,5,6 replica of n1
    n5: 0,1,3,4,5,6 primary 10923-16383
    n6: 0,1,3,4,5,6 primary
    readonly 100: 0,3 x, [x x], [x x]; 1,4,5,6 -MOVED 100 n0
    readonly 8000: 0,3,5,6 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4,6 -MOVED 16000 n5; 5 x, [x x], [x x]
    state: 0,1,3,4,5,6 ok
- version: redis-8.8
  schedule: random-137 | 1,1,1 | failover 5 force + insert; partition 3,5 + insert; heal; forget 0,1,3,4,5 2 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "5"
    acknowledged 16011: "5"
    acknowledged 16012: "2"
    epochs: 0,1,3,4 n0<n1; 2,5 n0<n1<n2
    get 100: 0,1,3,4 -CLUSTERDOWN The cluster is down; 2,5 -MOVED 100 n0
    get 8000: 0,1,3,4 -CLUSTERDOWN The cluster is down; 2,5 -MOVED 8000 n1
    get 16000: 0,1,3,4 -CLUSTERDOWN Hash slot not served; 2 x; 5 -MOVED 16000 n2
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16012: 2,5 1
    link: 3,4,5 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 2,5 primary 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,3,4 replica of -; 2,5 replica of n2
    readonly 100: 0,1,3,4 -CLUSTERDOWN The cluster is down; 2,5 -MOVED 100 n0
    readonly 8000: 0,1,3,4 -CLUSTERDOWN The cluster is down; 2,5 -MOVED 8000 n1
    readonly 16000: 0,1,3,4 -CLUSTERDOWN Hash slot not served; 2,5 x, [x x], [x x]
    state: 0,1,3,4 fail; 2,5 ok
- version: redis-8.8
  schedule: random-138 | 2,1,1 | partition 2,4 + insert; failover 5 + insert; heal; forget 0 2; half 100 0 6 im
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "5"
    acknowledged 16010: "2"
    acknowledged 16011: "6"
    epochs: 0,1,2,3,4,5,6 n0<n6<n5
    get 100: 0 x; 1,2,3,4,5,6 -MOVED 100 n0
    get 8000: 0,1,2,3,4,6 -MOVED 8000 n5; 5 x
    get 16000: 0,1,2,3,4,5 -MOVED 16000 n6; 6 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 111: 0,3,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 2,6 2
    keys 16011: 2,6 1
    link: 1,2,3,4 up
    n0: 0,1,2,3,4,5,6 primary 0-5460
    n1: 0,1,2,3,4,5,6 replica of n5
    n2: 2 replica of n6
    n3: 0,1,2,3,4,5,6 replica of n0
    n4: 0,1,2,3,4,5,6 replica of n0
    n5: 0,1,2,3,4,5,6 primary 5461-10922
    n6: 0,1,2,3,4,5,6 primary 10923-16383
    open: 0 [100->-n6]; 6 [100-<-n0]
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5 -MOVED 100 n0; 6 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 8000: 0,2,3,4,6 -MOVED 8000 n5; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5 -MOVED 16000 n6; 2,6 x, [x x], [x x]
    replies: OK OK
    state: 0,1,2,3,4,5,6 ok
- version: redis-8.8
  schedule: random-139 | 2,2,2 | kill 7; half 100 0 2 imabs + insert; half 8000 1 2 ima; stop 8; half 8000 1 0 i
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6 n0<n1<n2
    get 100: 0 -MOVED 100 n2; 1,2,3,4,5,6 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 -ASK 8000 n2, x
    get 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 x
    keys 100: 2 2
    keys 110: 0,3 1
    keys 8000: 1,2,5,6 1
    keys 8010: 1,5,6 1
    keys 16000: 2,4 2
    keys 16010: 2,4 1
    link: 3,4,5,6 up
    n0: 0 primary 0-99 101-5460; 1,2,3,4,5,6 primary 0-5460
    n1: 0,1,2,3,4,5,6 primary 5461-10922
    n2: 0 primary 100 10923-16383; 1,2,3,4,5,6 primary 10923-16383
    n3: 0,1,2,3,4,5,6 replica of n0
    n4: 0,1,2,3,4,5,6 replica of n2
    n5: 0,1,2,3,4,5,6 replica of n1
    n6: 0,1,2,3,4,5,6 replica of n1
    n7: 0,1,2,3,4,5,6 replica of n2 fail
    n8: 0,1,2,3,4,5,6 replica of n2 fail
    open: 0 [8000-<-n1]; 1 [8000->-n2]; 2 [100-<-n0] [8000-<-n1]
    readonly 100: 0 -MOVED 100 n2; 1,4,5,6 -MOVED 100 n0; 2 -MOVED 100 n0, -MOVED 100 n0, [x x]; 3 nil, [nil nil], [nil nil]
    readonly 8000: 0,2 -MOVED 8000 n1, -MOVED 8000 n1, -TRYAGAIN Multiple keys request during rehashing of slot; 1 -ASK 8000 n2, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 3,4 -MOVED 8000 n1; 5,6 nil, [nil x], [nil x]
    readonly 16000: 0,1,3,5,6 -MOVED 16000 n2; 2,4 x, [x x], [x x]
    replies: OK OK OK OK OK OK OK OK OK
    state: 0,1,2,3,4,5,6 ok
- version: valkey-9.1
  schedule: random-130 | 1,1,1 | kill 3 + insert; failover 4 force; failover 1 takeover; start 3; failover 4 takeover
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5 n0<n2<n4
    get 100: 0 x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,1,2,3,5 -MOVED 8000 n4; 4 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 1,3,5 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 replica of n4
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 primary 5461-10922
    n5: 0,1,2,3,4,5 replica of n2
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n4; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: random-133 | 2,2,2 | half 100 0 2 ima; restart 1; failover 4; partition 2 + insert
  outcome:
    acknowledged 110: "4"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,3,4,5,6,7,8 n1<n4<n7; 2 n1<n2<n4
    get 100: 0,1,3,5,6,7,8 -MOVED 100 n4; 2 -CLUSTERDOWN The cluster is down; 4 -ASK 100 n7, x
    get 8000: 0,3,4,5,6,7,8 -MOVED 8000 n1; 1 nil; 2 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,3,4,5,6,8 -MOVED 16000 n7; 2 -CLUSTERDOWN The cluster is down; 7 x
    keys 100: 0,2,3,4,7,8 1
    keys 110: 0,3,4 1
    keys 8010: 1,5,6 1
    keys 16000: 2,7,8 2
    keys 16010: 2 1
    link: 0,3,5,6,8 up
    n0: 0,1,3,4,5,6,7,8 replica of n4; 2 replica of n4 fail?
    n1: 0,1,3,4,5,6,7,8 primary 5461-10922; 2 primary 5461-10922 fail?
    n2: 0,1,3,4,5,6,7,8 primary fail; 2 primary 10923-16383
    n3: 0,1,3,4,5,6,7,8 replica of n4; 2 replica of n4 fail?
    n4: 0,1,3,4,5,6,7,8 primary 0-5460; 2 primary 0-5460 fail?
    n5: 0,1,3,4,5,6,7,8 replica of n1; 2 replica of n1 fail?
    n6: 0,1,3,4,5,6,7,8 replica of n1; 2 replica of n1 fail?
    n7: 0,1,3,4,5,6,7,8 primary 10923-16383; 2 replica of n2 fail?
    n8: 0,1,3,4,5,6,7,8 replica of n7; 2 replica of n2 fail?
    open: 0,3,4 [100->-n7]; 2,7,8 [100-<-n4]
    readonly 100: 0,3,4 -ASK 100 n7, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 1,5,6 -MOVED 100 n4; 2 -CLUSTERDOWN The cluster is down; 7,8 -MOVED 100 n4, -MOVED 100 n4, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 8000: 0,3,4,7,8 -MOVED 8000 n1; 1,5,6 nil, [nil nil], [nil nil]; 2 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,3,4,5,6 -MOVED 16000 n7; 2 -CLUSTERDOWN The cluster is down; 7,8 x, [x x], [x x]
    replies: OK OK OK
    state: 0,1,3,4,5,6,7,8 ok; 2 fail
- version: valkey-9.1
  schedule: random-131 | 1,1,1 | failover 4 + insert; kill 5; kill 2; failover 1; start 5
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "4"
    acknowledged 16010: "2"
    epochs: 0,1,3,4,5 n0<n2<n1
    get 100: 0,1,3,4,5 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,3,4,5 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,3,4,5 -CLUSTERDOWN The cluster is down
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    link: 3,4 up; 5 down
    n0: 0,1,3,4,5 primary 0-5460
    n1: 0,1,3,4,5 primary 5461-10922
    n2: 0,1,3,4,5 primary 10923-16383 fail
    n3: 0,1,3,4,5 replica of n0
    n4: 0,1,3,4,5 replica of n1
    n5: 0,1,3,4,5 replica of n2
    readonly 100: 0,1,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,3,4,5 -CLUSTERDOWN The cluster is down
    state: 0,1,3,4,5 fail
- version: valkey-9.1
  schedule: random-138 | 2,1,1 | restart 0; half 16000 2 1 imabt; kill 2; half 100 0 6 i
  outcome:
    epochs: 0,1,3,4,5,6 n0<n1<n6
    get 100: 0 nil; 1,3,4,5,6 -MOVED 100 n0
    get 8000: 0,3,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,3,4,5,6 -MOVED 16000 n1; 1 x
    keys 8000: 1,5 2
    keys 16000: 1,5 2
    link: 3,4,5 up
    n0: 0,1,3,4,5,6 primary 0-5460
    n1: 0,1,3,4,5,6 primary 5461-10922 16000
    n2: 0,1,3,4,5,6 primary fail
    n3: 0,1,3,4,5,6 replica of n0
    n4: 0,1,3,4,5,6 replica of n6
    n5: 0,1,3,4,5,6 replica of n1
    n6: 0,1,3,4,5,6 primary 10923-15999 16001-16383
    open: 4,6 [100-<-n0]
    readonly 100: 0,3 nil, [nil nil], [nil nil]; 1,5 -MOVED 100 n0; 4,6 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 8000: 0,3,4,6 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,3,4,6 -MOVED 16000 n1; 1,5 x, [x x], [x x]
    replies: OK OK OK OK OK OK
    state: 0,1,3,4,5,6 ok
- version: valkey-9.1
  schedule: random-132 | 1,1,1,1 | stop 3; partition 4 + insert; half 100 0 2 ima; heal; kill 5
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "7"
    epochs: 0,1,2,4,6,7 n0<n1<n2<n7
    get 100: 0 x; 1,2,4,6,7 -MOVED 100 n0
    get 8000: 0,2,4,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,6 -MOVED 16000 n7; 7 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 1 2
    keys 8010: 1 1
    keys 16000: 7 2
    keys 16010: 7 1
    link: 4,6 up
    n0: 0,1,2,4,6,7 primary 0-4095
    n1: 0,1,2,4,6,7 primary 4096-8191
    n2: 0,1,2,4,6,7 primary 8192-12287
    n3: 0,1,2,4,6,7 primary fail
    n4: 0,1,2,4,6,7 replica of n0
    n5: 0,1,2,4,6,7 replica of n1 fail
    n6: 0,1,2,4,6,7 replica of n2
    n7: 0,1,2,4,6,7 primary 12288-16383
    open: 2,6 [100-<-n0]; 4 [100->-n2]
    readonly 100: 0,4 x, [x x], [x x]; 1,7 -MOVED 100 n0; 2,6 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 8000: 0,2,4,6,7 -MOVED 8000 n1; 1 x, [x x], [x x]
    readonly 16000: 0,1,2,4,6 -MOVED 16000 n7; 7 x, [x x], [x x]
    replies: OK -NOREPLICAS
    state: 0,1,2,4,6,7 ok
- version: valkey-9.1
  schedule: random-134 | 1,1,1,1 | failover 5 force; failover 1; half 100 0 1 ima; failover 6 takeover + insert; replicate 4 3
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "3"
    epochs: 0,1,2,3,4,5,6,7 n0<n3<n1<n6
    get 100: 0 -ASK 100 n1, x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,5,6,7 -MOVED 16000 n3; 3 x
    keys 100: 0,1,5 1
    keys 110: 0 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 16000: 3,4,7 2
    keys 16010: 3,4,7 1
    link: 2,4,5,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-4095
    n1: 0,1,2,3,4,5,6,7 primary 4096-8191
    n2: 0,1,2,3,4,5,6,7 replica of n6
    n3: 0,1,2,3,4,5,6,7 primary 12288-16383
    n4: 0,1,2,3,4,5,6,7 replica of n3
    n5: 0,1,2,3,4,5,6,7 replica of n1
    n6: 0,1,2,3,4,5,6,7 primary 8192-12287
    n7: 0,1,2,3,4,5,6,7 replica of n3
    open: 0 [100->-n1]; 1,5 [100-<-n0]
    readonly 100: 0 -ASK 100 n1, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 1,5 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot; 2,3,4,6,7 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,2,5,6 -MOVED 16000 n3; 3,4,7 x, [x x], [x x]
    replies: OK OK OK
    state: 0,1,2,3,4,5,6,7 ok
- version: valkey-9.1
  schedule: random-136 | 2,2,2 | half 100 0 2 i; failover 7 force; half 16000 7 0 imabts; stop 3; failover 5 + insert; stop 7 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "5"
    acknowledged 8011: "5"
    acknowledged 16010: "7"
    epochs: 0,1,2,4,5,6,8 n0<n5<n8
    get 100: 0 x; 1,2,4,5,6,8 -MOVED 100 n0
    get 8000: 0,1,2,4,6,8 -MOVED 8000 n5; 5 x
    get 16000: 0 x; 1,2,4,5,6,8 -MOVED 16000 n0
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 8000: 1,5,6 2
    keys 8010: 1,5,6 1
    keys 8011: 1,5,6 1
    keys 16000: 0,4 2
    keys 16010: 2,8 1
    link: 1,2,4,6 up
    n0: 0,1,2,4,5,6,8 primary 0-5460 16000
    n1: 0,1,2,4,5,6,8 replica of n5
    n2: 0,1,2,4,5,6,8 replica of n8
    n3: 0,1,2,4,5,6,8 replica of n0 fail
    n4: 0,1,2,4,5,6,8 replica of n0
    n5: 0,1,2,4,5,6,8 primary 5461-10922
    n6: 0,1,2,4,5,6,8 replica of n5
    n7: 0,1,2,4,5,6,8 primary fail
    n8: 0,1,2,4,5,6,8 primary 10923-15999 16001-16383
    open: 2,8 [100-<-n0]
    readonly 100: 0,4 x, [x x], [x x]; 1,5,6 -MOVED 100 n0; 2,8 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 8000: 0,2,4,8 -MOVED 8000 n5; 1,5,6 x, [x x], [x x]
    readonly 16000: 0,4 x, [x x], [x x]; 1,2,5,6,8 -MOVED 16000 n0
    replies: OK OK OK OK OK OK OK
    state: 0,1,2,4,5,6,8 ok
- version: valkey-9.1
  schedule: random-135 | 1,1,1,1 | add 8 2 + insert; kill 3 + insert; failover 4; failover 0 takeover; start 3; partition 2,5,7 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 16010: "3"
    acknowledged 16012: "7"
    epochs: 0,1,2,3,4,5,6,7,8 n1<n2<n7<n0
    get 100: 0,1,2,3,4,5,6,7,8 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,3,4,5,6,7,8 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,3,4,5,6,7,8 -CLUSTERDOWN The cluster is down
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 112: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 8012: 1 1
    keys 16000: 3,7,8 2
    keys 16010: 3,7,8 1
    keys 16012: 7 1
    link: 3,4,5,6,8 up
    n0: 0,1,3,4,6,8 primary 0-4095; 2,5,7 primary 0-4095 fail?
    n1: 0,1,3,4,6,8 primary 4096-8191; 2,5,7 primary 4096-8191 fail?
    n2: 0,1,3,4,6,8 primary 8192-12287 fail?; 2,5,7 primary 8192-12287
    n3: 0,1,3,4,6,8 replica of n7; 2,5,7 replica of n7 fail?
    n4: 0,1,3,4,6,8 replica of n0; 2,5,7 replica of n0 fail?
    n5: 0,1,3,4,6,8 replica of n1 fail?; 2,5,7 replica of n1
    n6: 0,1,3,4,6,8 replica of n2; 2,5,7 replica of n2 fail?
    n7: 0,1,3,4,6,8 primary 12288-16383 fail?; 2,5,7 primary 12288-16383
    n8: 0,1,3,4,6,8 replica of n7; 2,5,7 replica of n7 fail?
    readonly 100: 0,1,2,3,4,5,6,7,8 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,2,3,4,5,6,7,8 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,3,4,5,6,7,8 -CLUSTERDOWN The cluster is down
    state: 0,1,2,3,4,5,6,7,8 fail
- version: valkey-9.1
  schedule: random-137 | 2,2,2 | half 8000 1 0 ima; half 8000 1 2 imabt; kill 2; replicate 3 1; partition 0,3 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "7"
    epochs: 0,1,3,4,5,6,7,8 n1<n7<n4
    get 100: 0,1,3,5,6,7,8 -MOVED 100 n4; 4 x
    get 8000: 0,1,3,4,5,6,8 -MOVED 8000 n7; 7 nil, x
    get 16000: 0,1,3,4,5,6,8 -MOVED 16000 n7; 7 x
    keys 100: 0,4 2
    keys 8000: 7,8 1
    keys 8010: 1,3,5,6 1
    keys 16000: 7,8 2
    keys 16010: 7,8 1
    link: 0,3,5,6,8 up
    n0: 0,1,3,4,5,6,7,8 replica of n4
    n1: 0,1,3,4,5,6,7,8 primary 5461-7999 8001-10922
    n2: 0,1,3,4,5,6,7,8 primary fail
    n3: 0,1,3,4,5,6,7,8 replica of n1
    n4: 0,1,3,4,5,6,7,8 primary 0-5460
    n5: 0,1,3,4,5,6,7,8 replica of n1
    n6: 0,1,3,4,5,6,7,8 replica of n1
    n7: 0,1,3,4,5,6,7,8 primary 8000 10923-16383
    n8: 0,1,3,4,5,6,7,8 replica of n7
    readonly 100: 0,4 x, [x x], [x x]; 1,3,5,6,7,8 -MOVED 100 n4
    readonly 8000: 0,1,3,4,5,6 -MOVED 8000 n7; 7,8 nil, [nil x], [nil x]
    readonly 16000: 0,1,3,4,5,6 -MOVED 16000 n7; 7,8 x, [x x], [x x]
    replies: OK OK OK OK OK NOKEY OK OK
    state: 0,1,3,4,5,6,7,8 ok
- version: valkey-9.1
  schedule: random-144 | 1,1,1 | failover 5; half 16000 5 1 imabt + insert; failover 2 takeover
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "5"
    epochs: 0,1,2,3,4,5 n0<n1<n2
    get 100: 0 x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,2,3,4,5 -MOVED 16000 n1; 1 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 1,4 2
    keys 16010: 2,5 1
    link: 3,4,5 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 primary 5461-10922 16000
    n2: 0,1,2,3,4,5 primary 10923-15999 16001-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,2,3,5 -MOVED 16000 n1; 1,4 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 0,1,2,3,4,5 ok
- version: redis-7.0
  schedule: random-142 | 1,1,1,1 | failover 7 force + insert; partition 0,3 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "7"
    acknowledged 16011: "7"
    epochs: 0,1,2,3,4,5,6,7 n1<n2<n7<n4
    get 100: 0,1,2,3,5,6,7 -MOVED 100 n4; 4 x
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,3,4,5,6 -MOVED 16000 n7; 7 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    link: 0,3,5,6 up
    n0: 0,1,2,3,4,5,6,7 replica of n4
    n1: 0,1,2,3,4,5,6,7 primary 4096-8191
    n2: 0,1,2,3,4,5,6,7 primary 8192-12287
    n3: 0,1,2,3,4,5,6,7 replica of n7
    n4: 0,1,2,3,4,5,6,7 primary 0-4095
    n5: 0,1,2,3,4,5,6,7 replica of n1
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,3,4,5,6,7 primary 12288-16383
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6,7 -MOVED 100 n4
    readonly 8000: 0,2,3,4,6,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,2,4,5,6 -MOVED 16000 n7; 3,7 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7 ok
- version: redis-7.0
  schedule: random-144 | 1,1,1 | partition 0,2 + insert; kill 5 + insert; failover 4
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4 n0<n1<n2
    get 100: 0,1,2,3,4 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,3,4 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,3,4 -CLUSTERDOWN The cluster is down
    keys 100: 0,3 2
    keys 110: 0 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 2 2
    keys 16010: 2 1
    link: 3,4 up
    n0: 0,2 primary 0-5460; 1,3,4 primary 0-5460 fail?
    n1: 0,2 primary 5461-10922 fail; 1,3,4 primary 5461-10922
    n2: 0,2 primary 10923-16383; 1,3,4 primary 10923-16383 fail?
    n3: 0,2 replica of n0 fail; 1,3,4 replica of n0
    n4: 0,2 replica of n1 fail; 1,3,4 replica of n1
    n5: 0,2 replica of n2 fail; 1,3,4 replica of n2 fail?
    readonly 100: 0,1,2,3,4 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,2,3,4 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,3,4 -CLUSTERDOWN The cluster is down
    state: 0,1,2,3,4 fail
- version: redis-8.8
  schedule: random-141 | 2,1,1 | add 7 + insert; half 8000 1 7 im; stop 2
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,3,4,5,6,7 n0<n1<n6
    get 100: 0 x; 1,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,7 -MOVED 16000 n6; 6 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 16000: 3,6 2
    keys 16010: 3,6 1
    link: 3,4,5 up
    n0: 0,1,3,4,5,6,7 primary 0-5460
    n1: 0,1,3,4,5,6,7 primary 5461-10922
    n2: 0,1,3,4,5,6,7 primary fail
    n3: 0,1,3,4,5,6,7 replica of n6
    n4: 0,1,3,4,5,6,7 replica of n0
    n5: 0,1,3,4,5,6,7 replica of n1
    n6: 0,1,3,4,5,6,7 primary 10923-16383
    n7: 0,1,3,4,5,6,7 primary
    open: 1 [8000->-n7]; 7 [8000-<-n1]
    readonly 100: 0,4 x, [x x], [x x]; 1,3,5,6,7 -MOVED 100 n0
    readonly 8000: 0,3,4,6 -MOVED 8000 n1; 1,5 x, [x x], [x x]; 7 -MOVED 8000 n1, -MOVED 8000 n1, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 16000: 0,1,4,5,7 -MOVED 16000 n6; 3,6 x, [x x], [x x]
    replies: OK OK
    state: 0,1,3,4,5,6,7 ok
- version: redis-8.8
  schedule: random-143 | 2,1,1 | half 100 0 2 im; half 8000 1 2 m; add 7
  outcome:
    epochs: 0,1,2,3,4,5,6,7 n0<n1<n2
    get 100: 0 x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6,7 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4 2
    keys 8000: 1,5 2
    keys 16000: 2,6 2
    link: 3,4,5,6 up
    n0: 0,1,2,3,4,5,6,7 primary 0-5460
    n1: 0,1,2,3,4,5,6,7 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7 replica of n0
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 replica of n1
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,3,4,5,6,7 primary
    open: 0 [100->-n2]; 1 [8000->-n2]; 2 [100-<-n0]
    readonly 100: 0,3,4 x, [x x], [x x]; 1,5,6,7 -MOVED 100 n0; 2 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 8000: 0,2,3,4,6,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,7 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    replies: OK OK OK
    state: 0,1,2,3,4,5,6,7 ok
- version: valkey-9.1
  schedule: random-143 | 1,1,1 | failover 4 takeover + insert; half 100 0 2 imabt; add 6 0
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "4"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6 n0<n4<n2
    get 100: 0,1,3,4,5,6 -MOVED 100 n2; 2 x
    get 8000: 0,1,2,3,5,6 -MOVED 8000 n4; 4 x
    get 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 x
    keys 100: 2,5 2
    keys 110: 0,3,6 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 1,3,5,6 up
    n0: 0,1,2,3,4,5,6 primary 0-99 101-5460
    n1: 0,1,2,3,4,5,6 replica of n4
    n2: 0,1,2,3,4,5,6 primary 100 10923-16383
    n3: 0,1,2,3,4,5,6 replica of n0
    n4: 0,1,2,3,4,5,6 primary 5461-10922
    n5: 0,1,2,3,4,5,6 replica of n2
    n6: 0,1,2,3,4,5,6 replica of n0
    readonly 100: 0,1,3,4,6 -MOVED 100 n2; 2,5 x, [x x], [x x]
    readonly 8000: 0,2,3,5,6 -MOVED 8000 n4; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4,6 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 0,1,2,3,4,5,6 ok
- version: redis-8.8
  schedule: random-140 | 2,2,2 | kill 6; start 6; half 100 0 1 im + insert; failover 7 force
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6,7,8 n0<n1<n7
    get 100: 0 x; 1,2,3,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,3,4,5,6,8 -MOVED 16000 n7; 7 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 8000: 1,5,6 2
    keys 8010: 1,5,6 1
    keys 16000: 2,7,8 2
    keys 16010: 2,7,8 1
    link: 2,3,4,5,6,8 up
    n0: 0,1,2,3,4,5,6,7,8 primary 0-5460
    n1: 0,1,2,3,4,5,6,7,8 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7,8 replica of n7
    n3: 0,1,2,3,4,5,6,7,8 replica of n0
    n4: 0,1,2,3,4,5,6,7,8 replica of n0
    n5: 0,1,2,3,4,5,6,7,8 replica of n1
    n6: 0,1,2,3,4,5,6,7,8 replica of n1
    n7: 0,1,2,3,4,5,6,7,8 primary 10923-16383
    n8: 0,1,2,3,4,5,6,7,8 replica of n7
    open: 0 [100->-n1]; 1 [100-<-n0]
    readonly 100: 0,3,4 x, [x x], [x x]; 1 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot; 2,5,6,7,8 -MOVED 100 n0
    readonly 8000: 0,2,3,4,7,8 -MOVED 8000 n1; 1,5,6 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,6 -MOVED 16000 n7; 2,7,8 x, [x x], [x x]
    replies: OK OK
    state: 0,1,2,3,4,5,6,7,8 ok
- version: redis-8.8
  schedule: random-142 | 2,2,2 | failover 6 force; half 8000 6 2 imabts; partition 4 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "6"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6,7,8 n0<n6<n2
    get 100: 0 x; 1,2,3,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,1,3,4,5,6,7,8 -MOVED 8000 n2; 2 x
    get 16000: 0,1,3,4,5,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 8000: 2,7,8 2
    keys 8010: 1,5,6 1
    keys 16000: 2,7,8 2
    keys 16010: 2,7,8 1
    link: 1,3,4,5,7,8 up
    n0: 0,1,2,3,4,5,6,7,8 primary 0-5460
    n1: 0,1,2,3,4,5,6,7,8 replica of n6
    n2: 0,1,2,3,4,5,6,7,8 primary 8000 10923-16383
    n3: 0,1,2,3,4,5,6,7,8 replica of n0
    n4: 0,1,2,3,4,5,6,7,8 replica of n0
    n5: 0,1,2,3,4,5,6,7,8 replica of n6
    n6: 0,1,2,3,4,5,6,7,8 primary 5461-7999 8001-10922
    n7: 0,1,2,3,4,5,6,7,8 replica of n2
    n8: 0,1,2,3,4,5,6,7,8 replica of n2
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6,7,8 -MOVED 100 n0
    readonly 8000: 0,1,3,4,5,6 -MOVED 8000 n2; 2,7,8 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2,7,8 x, [x x], [x x]
    replies: OK OK OK OK OK OK
    state: 0,1,2,3,4,5,6,7,8 ok
- version: redis-8.8
  schedule: random-144 | 1,1,1 | partition 0,4 + insert; replicate 4 3 + insert; heal; half 8000 1 2 ima
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "3"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4,5 n1<n2<n3
    get 100: 0,1,2,4,5 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 -ASK 8000 n2, x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 111: 0,3 1
    keys 8000: 1,2,4 1
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    link: 0,4,5 up
    n0: 0,1,2,3,4,5 replica of n3
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 primary 0-5460
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    open: 1 [8000->-n2]; 2 [8000-<-n1]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n3
    readonly 8000: 0,3,5 -MOVED 8000 n1; 1 -ASK 8000 n2, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 2 -MOVED 8000 n1, -MOVED 8000 n1, -TRYAGAIN Multiple keys request during rehashing of slot; 4 nil, [nil x], [nil x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK
    state: 0,1,2,3,4,5 ok
- version: redis-7.0
  schedule: random-141 | 1,1,1 | stop 1 + insert; partition 4 + insert; kill 0; restart 5; kill 3
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8011: "4"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 2,4,5 n0<n2<n4
    get 100: 2,4,5 -CLUSTERDOWN The cluster is down
    get 8000: 2,4,5 -CLUSTERDOWN The cluster is down
    get 16000: 2,4,5 -CLUSTERDOWN The cluster is down
    keys 8000: 4 2
    keys 8011: 4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    link: 5 up
    n0: 2,4,5 primary 0-5460 fail?
    n1: 2,4,5 primary fail
    n2: 2,5 primary 10923-16383; 4 primary 10923-16383 fail?
    n3: 2,4,5 replica of n0 fail?
    n4: 2,5 primary 5461-10922 fail; 4 primary 5461-10922
    n5: 2,5 replica of n2; 4 replica of n2 fail?
    readonly 100: 2,4,5 -CLUSTERDOWN The cluster is down
    readonly 8000: 2,4,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 2,4,5 -CLUSTERDOWN The cluster is down
    state: 2,4,5 fail
- version: redis-7.0
  schedule: random-143 | 1,1,1 | partition 1,4 + insert; heal; partition 1,3 + insert; heal; stop 0
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 1,2,3,4,5 n2<n4<n3
    get 100: 1,2,4,5 -MOVED 100 n3; 3 x
    get 8000: 1,2,3,5 -MOVED 8000 n4; 4 x
    get 16000: 1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 3 2
    keys 110: 3 1
    keys 111: 3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    link: 1,5 up
    n0: 1,2,3,4,5 primary fail
    n1: 1,2,3,4,5 replica of n4
    n2: 1,2,3,4,5 primary 10923-16383
    n3: 1,2,3,4,5 primary 0-5460
    n4: 1,2,3,4,5 primary 5461-10922
    n5: 1,2,3,4,5 replica of n2
    readonly 100: 1,2,4,5 -MOVED 100 n3; 3 x, [x x], [x x]
    readonly 8000: 1,4 x, [x x], [x x]; 2,3,5 -MOVED 8000 n4
    readonly 16000: 1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    state: 1,2,3,4,5 ok
- version: redis-7.0
  schedule: random-140 | 2,2,2 | kill 2; partition 0,1,4 + insert; heal; half 100 0 7 ima; failover 8 takeover + insert; start 2
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "7"
    acknowledged 16011: "8"
    epochs: 0,1,2,3,4,5,6,7,8 n0<n1<n8
    get 100: 0 -ASK 100 n7, x; 1,2,3,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,3,4,5,6,7 -MOVED 16000 n8; 8 x
    keys 100: 0,2,3,4,7,8 1
    keys 110: 0,3,4 1
    keys 111: 0,3,4 1
    keys 8000: 1,5,6 2
    keys 8010: 1,5,6 1
    keys 8011: 1,5,6 1
    keys 16000: 2,7,8 2
    keys 16010: 2,7,8 1
    keys 16011: 2,7,8 1
    link: 2,3,4,5,6,7 up
    n0: 0,1,2,3,4,5,6,7,8 primary 0-5460
    n1: 0,1,2,3,4,5,6,7,8 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7,8 replica of n8
    n3: 0,1,2,3,4,5,6,7,8 replica of n0
    n4: 0,1,2,3,4,5,6,7,8 replica of n0
    n5: 0,1,2,3,4,5,6,7,8 replica of n1
    n6: 0,1,2,3,4,5,6,7,8 replica of n1
    n7: 0,1,2,3,4,5,6,7,8 replica of n8
    n8: 0,1,2,3,4,5,6,7,8 primary 10923-16383
    open: 0 [100->-n7]
    readonly 100: 0 -ASK 100 n7, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 1,2,5,6,7,8 -MOVED 100 n0; 3,4 nil, [nil x], [nil x]
    readonly 8000: 0,2,3,4,7,8 -MOVED 8000 n1; 1,5,6 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,6 -MOVED 16000 n8; 2,7,8 x, [x x], [x x]
    replies: OK OK OK
    state: 0,1,2,3,4,5,6,7,8 ok
- version: valkey-9.1
  schedule: random-140 | 1,1,1 | half 100 0 1 ima; half 100 0 1 imab; stop 5 + insert; failover 3 force + insert; cont 5
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "3"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4,5 n1<n2<n3
    get 100: 0,1,2,4,5 -MOVED 100 n3; 3 -ASK 100 n1
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 1,4 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    link: 0,4,5 up
    n0: 0,1,2,3,4,5 replica of n3
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 primary 0-5460
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    open: 0,3 [100->-n1]; 1,4 [100-<-n3]
    readonly 100: 0,3 -ASK 100 n1; 1,4 -MOVED 100 n3, -MOVED 100 n3, [x x]; 2,5 -MOVED 100 n3
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK OK OK NOKEY OK
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: random-142 | 2,1,1 | kill 1; partition 3,5 + insert; failover 6 takeover; start 1; failover 2; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "5"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6 n0<n5<n2
    get 100: 0 x; 1,2,3,4,5,6 -MOVED 100 n0
    get 8000: 0,1,2,3,4,6 -MOVED 8000 n5; 5 x
    get 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 1,3,5 2
    keys 8010: 1,3,5 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    link: 1,3,4,6 up
    n0: 0,1,2,3,4,5,6 primary 0-5460
    n1: 0,1,2,3,4,5,6 replica of n5
    n2: 0,1,2,3,4,5,6 primary 10923-16383
    n3: 0,1,2,3,4,5,6 replica of n5
    n4: 0,1,2,3,4,5,6 replica of n0
    n5: 0,1,2,3,4,5,6 primary 5461-10922
    n6: 0,1,2,3,4,5,6 replica of n2
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6 -MOVED 100 n0
    readonly 8000: 0,2,4,6 -MOVED 8000 n5; 1,3,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6 ok
- version: valkey-9.1
  schedule: random-141 | 1,1,1,1 | partition 3,6 + insert; kill 3; half 8000 1 7 imabts; half 16000 7 2 imabt; heal; forget 0 3
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "3"
    epochs: 0,1,2,4,5,6,7 n0<n1<n2<n7
    get 100: 0 x; 1,2,4,5,6,7 -MOVED 100 n0
    get 8000: 0,1,2,4,5,6 -MOVED 8000 n7; 7 x
    get 16000: 0,1,2,4,5,6 -MOVED 16000 n7; 7 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 7 2
    keys 8010: 1,5 1
    keys 16000: 7 2
    link: 4,5,6 up
    n0: 0,1,2,4,5,6,7 primary 0-4095
    n1: 0,1,2,4,5,6,7 primary 4096-7999 8001-8191
    n2: 0,1,2,4,5,6,7 primary 8192-12287
    n4: 0,1,2,4,5,6,7 replica of n0
    n5: 0,1,2,4,5,6,7 replica of n1
    n6: 0,1,2,4,5,6,7 replica of n2
    n7: 0,1,2,4,5,6,7 primary 8000 12288-16383
    open: 6 [16000-<-n7]
    readonly 100: 0,4 x, [x x], [x x]; 1,2,5,6,7 -MOVED 100 n0
    readonly 8000: 0,1,2,4,5,6 -MOVED 8000 n7; 7 x, [x x], [x x]
    readonly 16000: 0,1,2,4,5 -MOVED 16000 n7; 6 -MOVED 16000 n7, -MOVED 16000 n7, -TRYAGAIN Multiple keys request during rehashing of slot; 7 x, [x x], [x x]
    replies: OK OK OK OK OK OK -NOREPLICAS
    state: 0,1,2,4,5,6,7 ok
- version: redis-7.0
  schedule: random-147 | 1,1,1 | partition 4,5 + insert; stop 5; half 16000 2 0 m
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4 n0<n1<n2
    get 100: 0 x; 1,2,3 -MOVED 100 n0; 4 -CLUSTERDOWN The cluster is down
    get 8000: 0,2,3 -MOVED 8000 n1; 1 x; 4 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,3 -MOVED 16000 n2; 2 x; 4 -CLUSTERDOWN The cluster is down
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1 1
    keys 16000: 2 2
    keys 16010: 2 1
    link: 3,4 up
    n0: 0,1,2,3 primary 0-5460; 4 primary 0-5460 fail?
    n1: 0,1,2,3 primary 5461-10922; 4 primary 5461-10922 fail?
    n2: 0,1,2,3 primary 10923-16383; 4 primary 10923-16383 fail?
    n3: 0,1,2,3 replica of n0; 4 replica of n0 fail?
    n4: 0,1,2,3 replica of n1 fail; 4 replica of n1
    n5: 0,1,2,3 replica of n2 fail; 4 replica of n2 fail?
    open: 2 [16000->-n0]
    readonly 100: 0,3 x, [x x], [x x]; 1,2 -MOVED 100 n0; 4 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,2,3 -MOVED 8000 n1; 1 x, [x x], [x x]; 4 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,3 -MOVED 16000 n2; 2 x, [x x], [x x]; 4 -CLUSTERDOWN The cluster is down
    replies: OK
    state: 0,1,2,3 ok; 4 fail
- version: redis-8.8
  schedule: random-148 | 2,1,1 | stop 6; failover 3 + insert; failover 5 takeover
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "3"
    epochs: 0,1,2,3,4,5 n0<n3<n5
    get 100: 0 x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,1,2,3,4 -MOVED 8000 n5; 5 x
    get 16000: 0,1,2,4,5 -MOVED 16000 n3; 3 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 16000: 2,3 2
    keys 16010: 2,3 1
    link: 1,2,4 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 replica of n5
    n2: 0,1,2,3,4,5 replica of n3
    n3: 0,1,2,3,4,5 primary 10923-16383
    n4: 0,1,2,3,4,5 replica of n0
    n5: 0,1,2,3,4,5 primary 5461-10922
    n6: 0,1,2,3,4,5 replica of n2 fail
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5 -MOVED 100 n0
    readonly 8000: 0,2,3,4 -MOVED 8000 n5; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,4,5 -MOVED 16000 n3; 2,3 x, [x x], [x x]
    state: 0,1,2,3,4,5 ok
- version: redis-8.8
  schedule: random-149 | 1,1,1 | failover 4; stop 3 + insert; cont 3 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "4"
    acknowledged 8011: "4"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4,5 n0<n2<n4
    get 100: 0 x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,1,2,3,5 -MOVED 8000 n4; 4 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    link: 1,3,5 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 replica of n4
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 primary 5461-10922
    n5: 0,1,2,3,4,5 replica of n2
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n4; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    state: 0,1,2,3,4,5 ok
- version: redis-7.0
  schedule: random-146 | 1,1,1 | half 8000 1 0 imabt; half 16000 2 0 im; replicate 5 0; partition 0,1 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5 n1<n2<n0
    get 100: 0,1,2,3,4,5 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,3,4,5 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,3,4,5 -CLUSTERDOWN The cluster is down
    keys 100: 0,3,5 2
    keys 110: 0 1
    keys 8000: 0,3,5 2
    keys 8010: 1 1
    keys 16000: 2 2
    keys 16010: 2 1
    link: 3,4,5 up
    n0: 0,1 primary 0-5460 8000; 2,3,4,5 primary 0-5460 8000 fail?
    n1: 0,1 primary 5461-7999 8001-10922; 2,3,4,5 primary 5461-7999 8001-10922 fail?
    n2: 0,1 primary 10923-16383 fail; 2,3,4,5 primary 10923-16383
    n3: 0,1 replica of n0 fail; 2,3,4,5 replica of n0
    n4: 0,1 replica of n1 fail; 2,3,4,5 replica of n1
    n5: 0,1 replica of n0 fail; 2,3,4,5 replica of n0
    open: 0 [16000-<-n2]; 1 [8000->-n0]; 2 [16000->-n0]
    readonly 100: 0,1,2,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,2,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,3,4,5 -CLUSTERDOWN The cluster is down
    replies: OK OK OK OK OK OK OK
    state: 0,1,2,3,4,5 fail
- version: redis-7.0
  schedule: random-148 | 1,1,1,1 | forget 0,1,2,3,4,6,7 5; half 100 0 1 m; replicate 6 3 + insert; partition 2,3 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    epochs: 0,1,2,3,4,5,6,7 n0<n1<n2<n3
    get 100: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 3,6,7 2
    keys 16010: 3,6,7 1
    keys 16011: 3 1
    link: 4,5,6,7 up
    n0: 0,1,4,5,6,7 primary 0-4095; 2,3 primary 0-4095 fail?
    n1: 0,1,4,5,6,7 primary 4096-8191; 2,3 primary 4096-8191 fail?
    n2: 0,1,4,5,6,7 primary 8192-12287 fail?; 2,3 primary 8192-12287
    n3: 0,1,4,5,6,7 primary 12288-16383 fail?; 2,3 primary 12288-16383
    n4: 0,1,4,5,6,7 replica of n0; 2,3 replica of n0 fail?
    n5: 5 replica of n1
    n6: 0,1,4,5,6,7 replica of n3; 2,3 replica of n3 fail?
    n7: 0,1,4,5,6,7 replica of n3; 2,3 replica of n3 fail?
    open: 0 [100->-n1]
    readonly 100: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    replies: OK
    state: 0,1,2,3,4,5,6,7 fail
- version: valkey-9.1
  schedule: random-147 | 2,1,1 | kill 5; partition 4,6 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,6 n0<n1<n2
    get 100: 0 x; 1,2,3,4,6 -MOVED 100 n0
    get 8000: 0,2,3,4,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,6 -MOVED 16000 n2; 2 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 1,3 2
    keys 8010: 1,3 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    link: 3,4,6 up
    n0: 0,1,2,3,4,6 primary 0-5460
    n1: 0,1,2,3,4,6 primary 5461-10922
    n2: 0,1,2,3,4,6 primary 10923-16383
    n3: 0,1,2,3,4,6 replica of n1
    n4: 0,1,2,3,4,6 replica of n0
    n5: 0,1,2,3,4,6 replica of n1 fail
    n6: 0,1,2,3,4,6 replica of n2
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,6 -MOVED 100 n0
    readonly 8000: 0,2,4,6 -MOVED 8000 n1; 1,3 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,6 ok
- version: redis-8.8
  schedule: random-145 | 1,1,1 | partition 1 + insert; heal; stop 0; add 6; half 8000 4 6 imab
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 1,2,3,4,5,6 n2<n4<n3
    get 100: 1,2,4,5,6 -MOVED 100 n3; 3 x
    get 8000: 1,2,3,5,6 -MOVED 8000 n4; 4 -ASK 8000 n6
    get 16000: 1,3,4,5,6 -MOVED 16000 n2; 2 x
    keys 100: 3 2
    keys 110: 3 1
    keys 8000: 6 2
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 1,5 up
    n0: 1,2,3,4,5,6 primary fail
    n1: 1,2,3,4,5,6 replica of n4
    n2: 1,2,3,4,5,6 primary 10923-16383
    n3: 1,2,3,4,5,6 primary 0-5460
    n4: 1,2,3,4,5,6 primary 5461-10922
    n5: 1,2,3,4,5,6 replica of n2
    n6: 1,2,3,4,5,6 primary
    open: 4 [8000->-n6]; 6 [8000-<-n4]
    readonly 100: 1,2,4,5,6 -MOVED 100 n3; 3 x, [x x], [x x]
    readonly 8000: 1 nil, [nil nil], [nil nil]; 2,3,5 -MOVED 8000 n4; 4 -ASK 8000 n6; 6 -MOVED 8000 n4, -MOVED 8000 n4, [x x]
    readonly 16000: 1,3,4,6 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK OK
    state: 1,2,3,4,5,6 ok
- version: valkey-9.1
  schedule: random-146 | 1,1,1 | half 16000 2 0 ima + insert; partition 1,2 + insert; heal; partition 4 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    acknowledged 16012: "2"
    epochs: 0,1,2,3,4,5 n0<n1<n2
    get 100: 0 x; 1,2,3,5 -MOVED 100 n0; 4 -CLUSTERDOWN The cluster is down
    get 8000: 0,2,3,5 -MOVED 8000 n1; 1 x; 4 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,3,5 -MOVED 16000 n2; 2 -ASK 16000 n0, x; 4 -CLUSTERDOWN The cluster is down
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 112: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 8012: 1 1
    keys 16000: 0,2,3,5 1
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    keys 16012: 2,5 1
    link: 3,4,5 up
    n0: 0,1,2,3,5 primary 0-5460; 4 primary 0-5460 fail?
    n1: 0,1,2,3,5 primary 5461-10922; 4 primary 5461-10922 fail?
    n2: 0,1,2,3,5 primary 10923-16383; 4 primary 10923-16383 fail?
    n3: 0,1,2,3,5 replica of n0; 4 replica of n0 fail?
    n4: 0,1,2,3,5 replica of n1 fail; 4 replica of n1
    n5: 0,1,2,3,5 replica of n2; 4 replica of n2 fail?
    open: 0,3 [16000-<-n2]; 2,5 [16000->-n0]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,5 -MOVED 100 n0; 4 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1 x, [x x], [x x]; 4 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,3 -MOVED 16000 n2, -MOVED 16000 n2, -TRYAGAIN Multiple keys request during rehashing of slot; 1 -MOVED 16000 n2; 2,5 -ASK 16000 n0, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 4 -CLUSTERDOWN The cluster is down
    replies: OK OK OK
    state: 0,1,2,3,5 ok; 4 fail
- version: redis-8.8
  schedule: random-147 | 2,2,2 | stop 5; failover 6; failover 1 force; forget 1 7; kill 1
  outcome:
    epochs: 0,2,3,4,6,7,8 n0<n2<n6
    get 100: 0 x; 2,3,4,6,7,8 -MOVED 100 n0
    get 8000: 0,2,3,4,7,8 -MOVED 8000 n6; 6 x
    get 16000: 0,3,4,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 0,4 2
    keys 8000: 3,6,7 2
    keys 16000: 2,8 2
    link: 3,4,7,8 up
    n0: 0,2,3,4,6,7,8 primary 0-5460
    n1: 0,2,3,4,6,8 primary fail; 7 primary fail?
    n2: 0,2,3,4,6,7,8 primary 10923-16383
    n3: 0,2,3,4,6,7,8 replica of n6
    n4: 0,2,3,4,6,7,8 replica of n0
    n5: 0,2,3,4,6,7,8 replica of n1 fail
    n6: 0,2,3,4,6,7,8 primary 5461-10922
    n7: 7 replica of n6
    n8: 0,2,3,4,6,7,8 replica of n2
    readonly 100: 0,4 x, [x x], [x x]; 2,3,6,7,8 -MOVED 100 n0
    readonly 8000: 0,2,4,8 -MOVED 8000 n6; 3,6,7 x, [x x], [x x]
    readonly 16000: 0,3,4,6,7 -MOVED 16000 n2; 2,8 x, [x x], [x x]
    state: 0,2,3,4,6,7,8 ok
- version: valkey-9.1
  schedule: random-148 | 1,1,1,1 | failover 4 takeover + insert; stop 2; half 100 4 1 imabts + insert; add 8 3
  outcome:
    acknowledged 110: "4"
    acknowledged 111: "4"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    epochs: 0,1,3,4,5,6,7,8 n3<n4<n6<n1
    get 100: 0,3,4,5,6,7,8 -MOVED 100 n1; 1 x
    get 8000: 0,3,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,4,5,6,7,8 -MOVED 16000 n3; 3 x
    keys 100: 1,5 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 3,8 2
    keys 16010: 3,8 1
    keys 16011: 3,8 1
    link: 0,5,7,8 up
    n0: 0,1,3,4,5,6,7,8 replica of n4
    n1: 0,1,3,4,5,6,7,8 primary 100 4096-8191
    n2: 0,1,3,4,5,6,7,8 primary fail
    n3: 0,1,3,4,5,6,7,8 primary 12288-16383
    n4: 0,1,3,4,5,6,7,8 primary 0-99 101-4095
    n5: 0,1,3,4,5,6,7,8 replica of n1
    n6: 0,1,3,4,5,6,7,8 primary 8192-12287
    n7: 0,1,3,4,5,6,7,8 replica of n6
    n8: 0,1,3,4,5,6,7,8 replica of n3
    readonly 100: 0,3,4,6,7,8 -MOVED 100 n1; 1,5 x, [x x], [x x]
    readonly 8000: 0,3,4,6,7,8 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,4,5,6,7 -MOVED 16000 n3; 3,8 x, [x x], [x x]
    replies: OK OK OK OK OK OK
    state: 0,1,3,4,5,6,7,8 ok
- version: valkey-9.1
  schedule: random-149 | 2,1,1 | restart 5 + insert; half 16000 2 1 i + insert; half 16000 2 1 ima; kill 6; forget 5 6; start 6
  unsettled: true
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4,5,6 n0<n1<n2
    get 100: 0 x; 1,2,3,4,5,6 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 -ASK 16000 n1, x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 1,2,3,5,6 1
    keys 16010: 2,3,6 1
    keys 16011: 2,3,6 1
    link: 3,4,5,6 up
    n0: 0,1,2,3,4,5,6 primary 0-5460
    n1: 0,1,2,3,4,5,6 primary 5461-10922
    n2: 0,1,2,3,4,5,6 primary 10923-16383
    n3: 0,1,2,3,4,5,6 replica of n2
    n4: 0,1,2,3,4,5,6 replica of n0
    n5: 0,1,2,3,4,5,6 replica of n1
    n6: 6 replica of n2
    open: 1,5 [16000-<-n2]; 2,3,6 [16000->-n1]
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,4 -MOVED 16000 n2; 1,5 -MOVED 16000 n2, -MOVED 16000 n2, -TRYAGAIN Multiple keys request during rehashing of slot; 2,3,6 -ASK 16000 n1, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot
    replies: OK OK OK OK
    state: 0,1,2,3,4,5,6 ok
- version: redis-7.0
  schedule: random-145 | 2,1,1 | failover 6 takeover + insert; stop 0; add 7 + insert; partition 1,7 + insert; cont 0 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "3"
    acknowledged 112: "3"
    acknowledged 113: "3"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 8013: "5"
    acknowledged 16010: "6"
    acknowledged 16011: "6"
    acknowledged 16012: "6"
    acknowledged 16013: "6"
    epochs: 0,1,2,3,4,5,6,7 n6<n3<n5
    get 100: 0,1,2,4,5,6,7 -MOVED 100 n3; 3 x
    get 8000: 0,1,2,3,4,6,7 -MOVED 8000 n5; 5 x
    get 16000: 0,1,2,3,4,5,7 -MOVED 16000 n6; 6 x
    keys 100: 3,4 2
    keys 110: 3,4 1
    keys 111: 3,4 1
    keys 112: 3,4 1
    keys 113: 3,4 1
    keys 8000: 0,1,5 2
    keys 8010: 0,1,5 1
    keys 8011: 0,1,5 1
    keys 8013: 0,1,5 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    keys 16011: 2,6 1
    keys 16012: 2,6 1
    keys 16013: 2,6 1
    link: 0,1,2,4 up
    n0: 0,1,2,3,4,5,6,7 replica of n5
    n1: 0,1,2,3,4,5,6,7 replica of n5
    n2: 0,1,2,3,4,5,6,7 replica of n6
    n3: 0,1,2,3,4,5,6,7 primary 0-5460
    n4: 0,1,2,3,4,5,6,7 replica of n3
    n5: 0,1,2,3,4,5,6,7 primary 5461-10922
    n6: 0,1,2,3,4,5,6,7 primary 10923-16383
    n7: 0,1,2,3,4,5,6,7 primary
    readonly 100: 0,1,2,5,6,7 -MOVED 100 n3; 3,4 x, [x x], [x x]
    readonly 8000: 0,1,5 x, [x x], [x x]; 2,3,4,6,7 -MOVED 8000 n5
    readonly 16000: 0,1,3,4,5,7 -MOVED 16000 n6; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7 ok
- version: redis-7.0
  schedule: random-149 | 2,1,1 | partition 6 + insert; failover 3; stop 1; heal; forget 2 5; kill 5 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "3"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,3,4,6 n2<n3<n5; 2 n2<n3
    get 100: 0,4,6 -MOVED 100 n3; 2 -CLUSTERDOWN The cluster is down; 3 x
    get 8000: 0,3,4,6 -MOVED 8000 n5; 2 -CLUSTERDOWN Hash slot not served
    get 16000: 0,3,4,6 -MOVED 16000 n2; 2 -CLUSTERDOWN The cluster is down
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 4 2
    keys 8010: 4 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    link: 0,6 up; 4 down
    n0: 0,2,3,4,6 replica of n3
    n1: 0,2,3,4,6 primary fail
    n2: 0,2,3,4,6 primary 10923-16383
    n3: 0,2,3,4,6 primary 0-5460
    n4: 0,3,4,6 replica of n5; 2 replica of -
    n5: 0,3,4,6 primary 5461-10922 fail?
    n6: 0,2,3,4,6 replica of n2
    readonly 100: 0,3 x, [x x], [x x]; 2 -CLUSTERDOWN The cluster is down; 4,6 -MOVED 100 n3
    readonly 8000: 0,3,6 -MOVED 8000 n5; 2 -CLUSTERDOWN Hash slot not served; 4 x, [x x], [x x]
    readonly 16000: 0,3,4 -MOVED 16000 n2; 2 -CLUSTERDOWN The cluster is down; 6 x, [x x], [x x]
    state: 0,3,4,6 ok; 2 fail
- version: redis-8.8
  schedule: random-146 | 2,1,1 | forget 0,2,3,4,5,6 1 + insert; stop 0; failover 3 takeover; kill 6; failover 5; failover 5 + insert
  unsettled: true
  outcome:
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    epochs: 1,2,3,4,5 n1<n2<n3
    get 100: 1,2,4,5 -MOVED 100 n3; 3 x
    get 8000: 1 x; 2,3,4,5 -MOVED 8000 n1
    get 16000: 1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 3,4 2
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 2 2
    link: 4,5 up
    n0: 1,2,3,4,5 primary fail
    n1: 1,2,3,4,5 primary 5461-10922
    n2: 1,2,3,4,5 primary 10923-16383
    n3: 1,2,3,4,5 primary 0-5460
    n4: 1,2,3,4,5 replica of n3
    n5: 1,2,3,4,5 replica of n1
    n6: 1,2,3,4,5 replica of n2 fail
    readonly 100: 1,2,5 -MOVED 100 n3; 3,4 x, [x x], [x x]
    readonly 8000: 1,5 x, [x x], [x x]; 2,3,4 -MOVED 8000 n1
    readonly 16000: 1,3,4,5 -MOVED 16000 n2; 2 x, [x x], [x x]
    state: 1,2,3,4,5 ok
- version: valkey-9.1
  schedule: random-145 | 2,2,2 | half 16000 2 0 i; replicate 5 0; failover 6 force + insert; failover 1 force; failover 4 takeover; failover 3 takeover
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "6"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6,7,8 n2<n1<n3
    get 100: 0,1,2,4,5,6,7,8 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4,5 2
    keys 110: 0,3,4,5 1
    keys 8000: 1,6 2
    keys 8010: 1,6 1
    keys 16000: 2,7,8 2
    keys 16010: 2,7,8 1
    link: 0,4,5,6,7,8 up
    n0: 0,1,2,3,4,5,6,7,8 replica of n3
    n1: 0,1,2,3,4,5,6,7,8 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7,8 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7,8 primary 0-5460
    n4: 0,1,2,3,4,5,6,7,8 replica of n3
    n5: 0,1,2,3,4,5,6,7,8 replica of n3
    n6: 0,1,2,3,4,5,6,7,8 replica of n1
    n7: 0,1,2,3,4,5,6,7,8 replica of n2
    n8: 0,1,2,3,4,5,6,7,8 replica of n2
    open: 0,3,4,5 [16000-<-n2]
    readonly 100: 0,3,4,5 x, [x x], [x x]; 1,2,6,7,8 -MOVED 100 n3
    readonly 8000: 0,2,3,4,5,7,8 -MOVED 8000 n1; 1,6 x, [x x], [x x]
    readonly 16000: 0,3,4,5 -MOVED 16000 n2, -MOVED 16000 n2, -TRYAGAIN Multiple keys request during rehashing of slot; 1,6 -MOVED 16000 n2; 2,7,8 x, [x x], [x x]
    replies: OK
    state: 0,1,2,3,4,5,6,7,8 ok
- version: redis-7.0
  schedule: random-151 | 1,1,1,1 | half 8000 1 3 imabs; partition 1,3 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "3"
    epochs: 0,1,2,3,4,5,6,7 n0<n1<n2<n3
    get 100: 0 x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 -MOVED 8000 n3
    get 16000: 0,1,2,4,5,6,7 -MOVED 16000 n3; 3 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 3,7 2
    keys 8010: 1,5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    link: 4,5,6,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-4095
    n1: 0,2,3,4,5,6,7 primary 4096-8191; 1 primary 4096-7999 8001-8191
    n2: 0,1,2,3,4,5,6,7 primary 8192-12287
    n3: 0,2,3,4,5,6,7 primary 12288-16383; 1 primary 8000 12288-16383
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 replica of n1
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,3,4,5,6,7 replica of n3
    open: 3 [8000-<-n1]
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6,7 -MOVED 100 n0
    readonly 8000: 0,2,4,6,7 -MOVED 8000 n1; 1 -MOVED 8000 n3; 3 -MOVED 8000 n1, -MOVED 8000 n1, [x x]; 5 nil, [nil nil], [nil nil]
    readonly 16000: 0,1,2,4,5,6 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 0,1,2,3,4,5,6,7 ok
- version: redis-7.0
  schedule: random-154 | 1,1,1 | failover 3 takeover; failover 5 takeover + insert; add 6 5 + insert
  outcome:
    acknowledged 110: "3"
    acknowledged 111: "3"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "5"
    acknowledged 16011: "5"
    epochs: 0,1,2,3,4,5,6 n1<n3<n5
    get 100: 0,1,2,4,5,6 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,3,4,6 -MOVED 16000 n5; 5 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 2,5,6 2
    keys 16010: 2,5,6 1
    keys 16011: 2,5,6 1
    link: 0,2,4,6 up
    n0: 0,1,2,3,4,5,6 replica of n3
    n1: 0,1,2,3,4,5,6 primary 5461-10922
    n2: 0,1,2,3,4,5,6 replica of n5
    n3: 0,1,2,3,4,5,6 primary 0-5460
    n4: 0,1,2,3,4,5,6 replica of n1
    n5: 0,1,2,3,4,5,6 primary 10923-16383
    n6: 0,1,2,3,4,5,6 replica of n5
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5,6 -MOVED 100 n3
    readonly 8000: 0,2,3,5,6 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n5; 2,5,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6 ok
- version: redis-8.8
  schedule: random-152 | 2,1,1 | failover 6 force; kill 6; add 7 0
  outcome:
    epochs: 0,1,2,3,4,5,7 n0<n1<n2
    get 100: 0 x; 1,2,3,4,5,7 -MOVED 100 n0
    get 8000: 0,2,3,4,5,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,7 -MOVED 16000 n2; 2 x
    keys 100: 0,4,7 2
    keys 8000: 1,5 2
    keys 16000: 2,3 2
    link: 3,4,5,7 up
    n0: 0,1,2,3,4,5,7 primary 0-5460
    n1: 0,1,2,3,4,5,7 primary 5461-10922
    n2: 0,1,2,3,4,5,7 primary 10923-16383
    n3: 0,1,2,3,4,5,7 replica of n2
    n4: 0,1,2,3,4,5,7 replica of n0
    n5: 0,1,2,3,4,5,7 replica of n1
    n6: 0,1,2,3,4,5,7 primary fail
    n7: 0,1,2,3,4,5,7 replica of n0
    readonly 100: 0,4,7 x, [x x], [x x]; 1,2,3,5 -MOVED 100 n0
    readonly 8000: 0,2,3,4,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,4,5,7 -MOVED 16000 n2; 2,3 x, [x x], [x x]
    state: 0,1,2,3,4,5,7 ok
- version: redis-8.8
  schedule: random-151 | 2,2,2 | failover 7 takeover + insert; partition 0 + insert; half 100 4 7 i
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "7"
    acknowledged 16011: "7"
    epochs: 0 n0<n1<n7; 1,2,3,4,5,6,7,8 n1<n7<n4
    get 100: 0 -CLUSTERDOWN The cluster is down; 1,2,3,5,6,7,8 -MOVED 100 n4; 4 x
    get 8000: 0 -CLUSTERDOWN The cluster is down; 1 x; 2,3,4,5,6,7,8 -MOVED 8000 n1
    get 16000: 0 -CLUSTERDOWN The cluster is down; 1,2,3,4,5,6,8 -MOVED 16000 n7; 7 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 111: 0 1
    keys 8000: 1,5,6 2
    keys 8010: 1,5,6 1
    keys 8011: 1,5,6 1
    keys 16000: 2,7,8 2
    keys 16010: 2,7,8 1
    keys 16011: 2,7,8 1
    link: 2,3,5,6,8 up
    n0: 0 primary 0-5460; 1,2,3,4,5,6,7,8 primary fail
    n1: 0 primary 5461-10922 fail?; 1,2,3,4,5,6,7,8 primary 5461-10922
    n2: 0 replica of n7 fail?; 1,2,3,4,5,6,7,8 replica of n7
    n3: 0 replica of n0 fail?; 1,2,3,4,5,6,7,8 replica of n4
    n4: 0 replica of n0 fail?; 1,2,3,4,5,6,7,8 primary 0-5460
    n5: 0 replica of n1 fail?; 1,2,3,4,5,6,7,8 replica of n1
    n6: 0 replica of n1 fail?; 1,2,3,4,5,6,7,8 replica of n1
    n7: 0 primary 10923-16383 fail?; 1,2,3,4,5,6,7,8 primary 10923-16383
    n8: 0 replica of n7 fail?; 1,2,3,4,5,6,7,8 replica of n7
    open: 7 [100-<-n4]
    readonly 100: 0 -CLUSTERDOWN The cluster is down; 1,2,5,6,8 -MOVED 100 n4; 3,4 x, [x x], [x x]; 7 -MOVED 100 n4, -MOVED 100 n4, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 8000: 0 -CLUSTERDOWN The cluster is down; 1,5,6 x, [x x], [x x]; 2,3,4,7,8 -MOVED 8000 n1
    readonly 16000: 0 -CLUSTERDOWN The cluster is down; 1,3,4,5,6 -MOVED 16000 n7; 2,7,8 x, [x x], [x x]
    replies: OK
    state: 0 fail; 1,2,3,4,5,6,7,8 ok
- version: valkey-9.1
  schedule: random-150 | 2,2,2 | half 16000 2 0 imabs; partition 3,4 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6,7,8 n1<n2<n0
    get 100: 0 x; 1,2,3,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0 x; 1,2,3,4,5,6,7,8 -MOVED 16000 n0
    keys 100: 0,3,4,8 2
    keys 110: 0,3,4,8 1
    keys 8000: 1,5,6 2
    keys 8010: 1,5,6 1
    keys 16000: 0,3,4,8 2
    keys 16010: 2,7 1
    link: 3,4,5,6,7,8 up
    n0: 0,1,2,3,4,5,6,7,8 primary 0-5460 16000
    n1: 0,1,2,3,4,5,6,7,8 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7,8 primary 10923-15999 16001-16383
    n3: 0,1,2,3,4,5,6,7,8 replica of n0
    n4: 0,1,2,3,4,5,6,7,8 replica of n0
    n5: 0,1,2,3,4,5,6,7,8 replica of n1
    n6: 0,1,2,3,4,5,6,7,8 replica of n1
    n7: 0,1,2,3,4,5,6,7,8 replica of n2
    n8: 0,1,2,3,4,5,6,7,8 replica of n0
    readonly 100: 0,3,4,8 x, [x x], [x x]; 1,2,5,6,7 -MOVED 100 n0
    readonly 8000: 0,2,3,4,7,8 -MOVED 8000 n1; 1,5,6 x, [x x], [x x]
    readonly 16000: 0,3,4,8 x, [x x], [x x]; 1,2,5,6,7 -MOVED 16000 n0
    replies: OK OK OK OK OK
    state: 0,1,2,3,4,5,6,7,8 ok
- version: valkey-9.1
  schedule: random-152 | 1,1,1,1 | half 100 0 2 imabts; replicate 5 3; kill 2
  outcome:
    epochs: 0,1,3,4,5,6,7 n0<n1<n3<n6
    get 100: 0,1,3,4,5,7 -MOVED 100 n6; 6 x
    get 8000: 0,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,4,5,6,7 -MOVED 16000 n3; 3 x
    keys 100: 6,7 2
    keys 8000: 1 2
    keys 16000: 3,5 2
    link: 4,5,7 up
    n0: 0,1,3,4,5,6,7 primary 0-99 101-4095
    n1: 0,1,3,4,5,6,7 primary 4096-8191
    n2: 0,1,3,4,5,6,7 primary fail
    n3: 0,1,3,4,5,6,7 primary 12288-16383
    n4: 0,1,3,4,5,6,7 replica of n0
    n5: 0,1,3,4,5,6,7 replica of n3
    n6: 0,1,3,4,5,6,7 primary 100 8192-12287
    n7: 0,1,3,4,5,6,7 replica of n6
    readonly 100: 0,1,3,4,5 -MOVED 100 n6; 6,7 x, [x x], [x x]
    readonly 8000: 0,3,4,5,6,7 -MOVED 8000 n1; 1 x, [x x], [x x]
    readonly 16000: 0,1,4,6,7 -MOVED 16000 n3; 3,5 x, [x x], [x x]
    replies: OK OK OK OK OK OK
    state: 0,1,3,4,5,6,7 ok
- version: redis-7.0
  schedule: random-152 | 1,1,1,1 | add 8 2; half 8000 1 2 i; half 8000 1 3 im; half 100 0 2 imabts; failover 8 takeover + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "3"
    epochs: 0,1,2,3,4,5,6,7,8 n0<n1<n3<n8
    get 100: 0,1,2,3,4,5,6,7 -MOVED 100 n8; 8 x
    get 8000: 0,2,3,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,5,6,7,8 -MOVED 16000 n3; 3 x
    keys 100: 2,6,8 2
    keys 110: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    link: 2,4,5,6,7 up
    n0: 0,1,2,3,4,5,6,7,8 primary 0-99 101-4095
    n1: 0,1,2,3,4,5,6,7,8 primary 4096-8191
    n2: 0,1,2,3,4,5,6,7,8 replica of n8
    n3: 0,1,2,3,4,5,6,7,8 primary 12288-16383
    n4: 0,1,2,3,4,5,6,7,8 replica of n0
    n5: 0,1,2,3,4,5,6,7,8 replica of n1
    n6: 0,1,2,3,4,5,6,7,8 replica of n8
    n7: 0,1,2,3,4,5,6,7,8 replica of n3
    n8: 0,1,2,3,4,5,6,7,8 primary 100 8192-12287
    open: 1 [8000->-n3]; 3 [8000-<-n1]
    readonly 100: 0,1,3,4,5,7 -MOVED 100 n8; 2,6,8 x, [x x], [x x]
    readonly 8000: 0,2,4,6,7,8 -MOVED 8000 n1; 1,5 x, [x x], [x x]; 3 -MOVED 8000 n1, -MOVED 8000 n1, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 16000: 0,1,2,4,5,6,8 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    replies: OK OK OK OK OK OK OK OK OK
    state: 0,1,2,3,4,5,6,7,8 ok
- version: valkey-9.1
  schedule: random-151 | 1,1,1,1 | half 100 0 3 i; half 100 0 2 imabs; kill 2; kill 3
  outcome:
    epochs: 0,1,4,5,6,7 n0<n1<n6<n7
    get 100: 0,1,4,5,7 -MOVED 100 n6; 6 x
    get 8000: 0,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,4,5,6 -MOVED 16000 n7; 7 x
    keys 100: 6 2
    keys 8000: 1,5 2
    keys 16000: 7 2
    link: 4,5 up
    n0: 0,1,4,5,6,7 primary 0-99 101-4095
    n1: 0,1,4,5,6,7 primary 4096-8191
    n2: 0,1,4,5,6,7 primary fail
    n3: 0,1,4,5,6,7 primary fail
    n4: 0,1,4,5,6,7 replica of n0
    n5: 0,1,4,5,6,7 replica of n1
    n6: 0,1,4,5,6,7 primary 100 8192-12287
    n7: 0,1,4,5,6,7 primary 12288-16383
    readonly 100: 0,1,4,5,7 -MOVED 100 n6; 6 x, [x x], [x x]
    readonly 8000: 0,4,6,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,4,5,6 -MOVED 16000 n7; 7 x, [x x], [x x]
    replies: OK OK OK OK OK OK
    state: 0,1,4,5,6,7 ok
- version: redis-7.0
  schedule: random-153 | 1,1,1 | partition 1,3 + insert; heal; stop 3; failover 5 + insert; partition 1,4 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "4"
    acknowledged 8012: "4"
    acknowledged 16010: "2"
    acknowledged 16011: "5"
    acknowledged 16012: "5"
    epochs: 0,1,2,4,5 n0<n4<n5
    get 100: 0,1,2,4,5 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,4,5 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,4,5 -CLUSTERDOWN The cluster is down
    keys 100: 0 2
    keys 110: 0 1
    keys 111: 0 1
    keys 112: 0 1
    keys 8000: 1,4 2
    keys 8011: 1,4 1
    keys 8012: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    keys 16012: 2,5 1
    link: 1,2 up
    n0: 0,2,5 primary 0-5460; 1,4 primary 0-5460 fail?
    n1: 0,2,5 replica of n4 fail; 1,4 replica of n4
    n2: 0,2,5 replica of n5; 1,4 replica of n5 fail?
    n3: 0,1,2,4,5 replica of n0 fail
    n4: 0,2,5 primary 5461-10922 fail; 1,4 primary 5461-10922
    n5: 0,2,5 primary 10923-16383; 1,4 primary 10923-16383 fail?
    readonly 100: 0,1,2,4,5 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,2,4,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,4,5 -CLUSTERDOWN The cluster is down
    state: 0,1,2,4,5 fail
- version: redis-8.8
  schedule: random-150 | 2,1,1 | failover 4 force; half 16000 2 1 imab; kill 3 + insert; partition 1,5 + insert; stop 5
  outcome:
    acknowledged 110: "4"
    acknowledged 111: "4"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,4,6 n1<n2<n4
    get 100: 0,1,2,4,6 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,4,6 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,4,6 -CLUSTERDOWN The cluster is down
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 8000: 1 2
    keys 8010: 1 1
    keys 8011: 1 1
    keys 16000: 1 2
    keys 16010: 2,6 1
    keys 16011: 2,6 1
    link: 0,6 up
    n0: 0,2,4,6 replica of n4; 1 replica of n4 fail?
    n1: 0,2,4,6 primary 5461-10922 fail; 1 primary 5461-10922
    n2: 0,2,4,6 primary 10923-16383; 1 primary 10923-16383 fail?
    n3: 0,1,2,4,6 replica of n4 fail
    n4: 0,2,4,6 primary 0-5460; 1 primary 0-5460 fail?
    n5: 0,2,4,6 replica of n1 fail; 1 replica of n1 fail?
    n6: 0,2,4,6 replica of n2; 1 replica of n2 fail?
    open: 1 [16000-<-n2]; 2 [16000->-n1]
    readonly 100: 0,1,2,4,6 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,2,4,6 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,4,6 -CLUSTERDOWN The cluster is down
    replies: OK OK OK OK
    state: 0,1,2,4,6 fail
- version: redis-8.8
  schedule: random-153 | 1,1,1 | stop 1; cont 1; add 6 0; partition 5,6 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "4"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6 n0<n2<n4
    get 100: 0 x; 1,2,3,4,5,6 -MOVED 100 n0
    get 8000: 0,1,2,3,5,6 -MOVED 8000 n4; 4 x
    get 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 x
    keys 100: 0,3,6 2
    keys 110: 0,3,6 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 1,3,5,6 up
    n0: 0,1,2,3,4,5,6 primary 0-5460
    n1: 0,1,2,3,4,5,6 replica of n4
    n2: 0,1,2,3,4,5,6 primary 10923-16383
    n3: 0,1,2,3,4,5,6 replica of n0
    n4: 0,1,2,3,4,5,6 primary 5461-10922
    n5: 0,1,2,3,4,5,6 replica of n2
    n6: 0,1,2,3,4,5,6 replica of n0
    readonly 100: 0,3,6 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5,6 -MOVED 8000 n4; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4,6 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    state: 0,1,2,3,4,5,6 ok
- version: valkey-9.1
  schedule: random-154 | 1,1,1,1 | partition 1 + insert; heal; half 16000 3 0 i; stop 5; half 100 0 2 im; kill 6
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "3"
    epochs: 0,1,2,3,4,7 n0<n2<n3<n1
    get 100: 0 x; 1,2,3,4,7 -MOVED 100 n0
    get 8000: 0,2,3,4,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,7 -MOVED 16000 n3; 3 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 1 2
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    link: 4,7 up
    n0: 0,1,2,3,4,7 primary 0-4095
    n1: 0,1,2,3,4,7 primary 4096-8191
    n2: 0,1,2,3,4,7 primary 8192-12287
    n3: 0,1,2,3,4,7 primary 12288-16383
    n4: 0,1,2,3,4,7 replica of n0
    n5: 0,1,2,3,4,7 primary fail
    n6: 0,1,2,3,4,7 replica of n2 fail
    n7: 0,1,2,3,4,7 replica of n3
    open: 0,4 [100->-n2] [16000-<-n3]; 2 [100-<-n0]
    readonly 100: 0,4 x, [x x], [x x]; 1,3,7 -MOVED 100 n0; 2 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 8000: 0,2,3,4,7 -MOVED 8000 n1; 1 x, [x x], [x x]
    readonly 16000: 0,4 -MOVED 16000 n3, -MOVED 16000 n3, -TRYAGAIN Multiple keys request during rehashing of slot; 1,2 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    replies: OK OK OK
    state: 0,1,2,3,4,7 ok
- version: redis-7.0
  schedule: random-150 | 2,1,1 | forget 0,1,2,3,5,6 4 + insert; half 16000 2 1 imabt; partition 1,3 + insert; heal; kill 5; kill 4
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,6 n0<n2<n1
    get 100: 0 x; 1,2,3,6 -MOVED 100 n0
    get 8000: 0,2,3,6 -MOVED 8000 n1; 1 x
    get 16000: 0,2,3,6 -MOVED 16000 n1; 1 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1 2
    keys 8010: 1 1
    keys 16000: 1 2
    keys 16010: 2,6 1
    keys 16011: 2,6 1
    link: 3,6 up
    n0: 0,1,2,3,6 primary 0-5460
    n1: 0,1,2,3,6 primary 5461-10922 16000
    n2: 0,1,2,3,6 primary 10923-15999 16001-16383
    n3: 0,1,2,3,6 replica of n0
    n5: 0,1,2,3,6 primary fail
    n6: 0,1,2,3,6 replica of n2
    open: 2 [16000->-n1]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,6 -MOVED 100 n0
    readonly 8000: 0,2,3,6 -MOVED 8000 n1; 1 x, [x x], [x x]
    readonly 16000: 0,2,3,6 -MOVED 16000 n1; 1 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 0,1,2,3,6 ok
- version: valkey-9.1
  schedule: random-153 | 1,1,1 | half 16000 2 0 ima; half 16000 2 0 ima; forget 0,1,2,3,4 5 + insert; half 8000 1 0 im + insert; failover 4 takeover
  unsettled: true
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4,5 n0<n2<n4
    get 100: 0 x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,1,2,3,5 -MOVED 8000 n4; 4 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 -ASK 16000 n0, x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 0,2,3,5 1
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    link: 1,3,5 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 replica of n4
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 primary 5461-10922
    n5: 5 replica of n2
    open: 0,3 [16000-<-n2] [8000-<-n4]; 1,4 [8000->-n0]; 2,5 [16000->-n0]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,3 -MOVED 8000 n4, -MOVED 8000 n4, -TRYAGAIN Multiple keys request during rehashing of slot; 1,4 x, [x x], [x x]; 2,5 -MOVED 8000 n4
    readonly 16000: 0,3 -MOVED 16000 n2, -MOVED 16000 n2, -TRYAGAIN Multiple keys request during rehashing of slot; 1,4 -MOVED 16000 n2; 2,5 -ASK 16000 n0, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot
    replies: OK OK OK OK OK NOKEY OK OK
    state: 0,1,2,3,4,5 ok
- version: redis-8.8
  schedule: random-154 | 1,1,1,1 | failover 6 takeover; replicate 5 3 + insert; half 8000 1 0 imabts; restart 2 + insert; half 100 0 1 ima; failover 5 force + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    acknowledged 16012: "5"
    epochs: 0,1,2,3,4,5,6,7 n1<n6<n0<n5
    get 100: 0 -ASK 100 n1, x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0 x; 1,2,3,4,5,6,7 -MOVED 8000 n0
    get 16000: 0,1,2,3,4,6,7 -MOVED 16000 n5; 5 x
    keys 100: 0,1,4 1
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 112: 0,4 1
    keys 8000: 0,4 2
    keys 8010: 1 1
    keys 8011: 1 1
    keys 8012: 1 1
    keys 16000: 3,5,7 2
    keys 16010: 3,5,7 1
    keys 16011: 3,5,7 1
    keys 16012: 3,5,7 1
    link: 2,3,4,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-4095 8000
    n1: 0,1,2,3,4,5,6,7 primary 4096-7999 8001-8191
    n2: 0,1,2,3,4,5,6,7 replica of n6
    n3: 0,1,2,3,4,5,6,7 replica of n5
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 primary 12288-16383
    n6: 0,1,2,3,4,5,6,7 primary 8192-12287
    n7: 0,1,2,3,4,5,6,7 replica of n5
    open: 0 [100->-n1]; 1 [100-<-n0]
    readonly 100: 0 -ASK 100 n1, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 1 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot; 2,3,5,6,7 -MOVED 100 n0; 4 nil, [nil x], [nil x]
    readonly 8000: 0,4 x, [x x], [x x]; 1,2,3,5,6,7 -MOVED 8000 n0
    readonly 16000: 0,1,2,4,6 -MOVED 16000 n5; 3,5,7 x, [x x], [x x]
    replies: OK OK OK OK OK OK OK OK OK
    state: 0,1,2,3,4,5,6,7 ok
- version: valkey-9.1
  schedule: random-159 | 1,1,1 | half 100 0 2 imabs; half 100 2 0 imabts; forget 0,1,2,4,5 3
  unsettled: true
  outcome:
    epochs: 0,1,2,3,4,5 n1<n2<n0
    get 100: 0 x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 3,4,5 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 1 replica of -; 3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK OK OK OK OK OK OK OK OK
    state: 0,1,2,3,4,5 ok
- version: redis-7.0
  schedule: random-158 | 1,1,1 | kill 0; start 0; half 16000 2 1 imabs + insert
  outcome:
    acknowledged 110: "3"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5 n1<n2<n3
    get 100: 0,1,2,4,5 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 -MOVED 16000 n1
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 1,4 2
    keys 16010: 2,5 1
    link: 0,4,5 up
    n0: 0,1,2,3,4,5 replica of n3
    n1: 0,1,3,4,5 primary 5461-10922; 2 primary 5461-10922 16000
    n2: 0,1,3,4,5 primary 10923-16383; 2 primary 10923-15999 16001-16383
    n3: 0,1,2,3,4,5 primary 0-5460
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    open: 1 [16000-<-n2]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n3
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,3,4 -MOVED 16000 n2; 1 -MOVED 16000 n2, -MOVED 16000 n2, [x x]; 2 -MOVED 16000 n1; 5 nil, [nil nil], [nil nil]
    replies: OK OK OK OK OK
    state: 0,1,2,3,4,5 ok
- version: redis-8.8
  schedule: random-155 | 2,2,2 | forget 1 7; half 8000 1 2 ima; half 100 0 1 imab
  outcome:
    epochs: 0,1,2,3,4,5,6,7,8 n0<n1<n2
    get 100: 0 -ASK 100 n1; 1,2,3,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7,8 -MOVED 8000 n1; 1 -ASK 8000 n2, x
    get 16000: 0,1,3,4,5,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 1 2
    keys 8000: 1,2,5,6 1
    keys 16000: 2,7,8 2
    link: 3,4,5,6,7,8 up
    n0: 0,1,2,3,4,5,6,7,8 primary 0-5460
    n1: 0,1,2,3,4,5,6,7,8 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7,8 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7,8 replica of n0
    n4: 0,1,2,3,4,5,6,7,8 replica of n0
    n5: 0,1,2,3,4,5,6,7,8 replica of n1
    n6: 0,1,2,3,4,5,6,7,8 replica of n1
    n7: 7 replica of n2
    n8: 0,1,2,3,4,5,6,7,8 replica of n2
    open: 0 [100->-n1]; 1 [100-<-n0] [8000->-n2]; 2 [8000-<-n1]
    readonly 100: 0 -ASK 100 n1; 1 -MOVED 100 n0, -MOVED 100 n0, [x x]; 2,5,6,7,8 -MOVED 100 n0; 3,4 nil, [nil nil], [nil nil]
    readonly 8000: 0,3,4,7,8 -MOVED 8000 n1; 1 -ASK 8000 n2, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 2 -MOVED 8000 n1, -MOVED 8000 n1, -TRYAGAIN Multiple keys request during rehashing of slot; 5,6 nil, [nil x], [nil x]
    readonly 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2,7,8 x, [x x], [x x]
    replies: OK OK OK OK OK OK OK
    state: 0,1,2,3,4,5,6,7,8 ok
- version: redis-8.8
  schedule: random-156 | 1,1,1 | add 6; half 16000 2 1 ima + insert; add 7 2
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6,7 n0<n1<n2
    get 100: 0 x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6,7 -MOVED 16000 n2; 2 -ASK 16000 n1, x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 1,2,5,7 1
    keys 16010: 2,5,7 1
    link: 3,4,5,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-5460
    n1: 0,1,2,3,4,5,6,7 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7 replica of n0
    n4: 0,1,2,3,4,5,6,7 replica of n1
    n5: 0,1,2,3,4,5,6,7 replica of n2
    n6: 0,1,2,3,4,5,6,7 primary
    n7: 0,1,2,3,4,5,6,7 replica of n2
    open: 1 [16000-<-n2]; 2 [16000->-n1]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5,6,7 -MOVED 100 n0
    readonly 8000: 0,2,3,5,6,7 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,3,4,6 -MOVED 16000 n2; 1 -MOVED 16000 n2, -MOVED 16000 n2, -TRYAGAIN Multiple keys request during rehashing of slot; 2 -ASK 16000 n1, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 5,7 nil, [nil x], [nil x]
    replies: OK OK OK
    state: 0,1,2,3,4,5,6,7 ok
- version: redis-8.8
  schedule: random-159 | 1,1,1,1 | replicate 4 0; kill 0; stop 1
  outcome:
    epochs: 2,3,4,5,6,7 n2<n3<n4<n5
    get 100: 2,3,5,6,7 -MOVED 100 n4; 4 x
    get 8000: 2,3,4,6,7 -MOVED 8000 n5; 5 x
    get 16000: 2,4,5,6,7 -MOVED 16000 n3; 3 x
    keys 100: 4 2
    keys 8000: 5 2
    keys 16000: 3,7 2
    link: 6,7 up
    n0: 2,3,4,5,6,7 primary fail
    n1: 2,3,4,5,6,7 primary fail
    n2: 2,3,4,5,6,7 primary 8192-12287
    n3: 2,3,4,5,6,7 primary 12288-16383
    n4: 2,3,4,5,6,7 primary 0-4095
    n5: 2,3,4,5,6,7 primary 4096-8191
    n6: 2,3,4,5,6,7 replica of n2
    n7: 2,3,4,5,6,7 replica of n3
    readonly 100: 2,3,5,6,7 -MOVED 100 n4; 4 x, [x x], [x x]
    readonly 8000: 2,3,4,6,7 -MOVED 8000 n5; 5 x, [x x], [x x]
    readonly 16000: 2,4,5,6 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    state: 2,3,4,5,6,7 ok
- version: redis-7.0
  schedule: random-155 | 1,1,1 | restart 0; failover 5 force; half 100 0 5 imabs + insert; partition 5 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "5"
    acknowledged 16011: "5"
    epochs: 0 n0<n1<n5<n2; 1,2,3,4 n0<n1<n2; 5 n0<n1<n5
    get 100: 0,5 -CLUSTERDOWN The cluster is down; 1,2,3,4 -MOVED 100 n0
    get 8000: 0,5 -CLUSTERDOWN The cluster is down; 1 x; 2,3,4 -MOVED 8000 n1
    get 16000: 0,5 -CLUSTERDOWN The cluster is down; 1,3,4 -MOVED 16000 n2; 2 x
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 5 1
    link: 3,4 up
    n0: 0 primary 0-99 101-5460; 1,2,3,4 primary 0-5460; 5 primary 0-5460 fail?
    n1: 0,1,2,3,4 primary 5461-10922; 5 primary 5461-10922 fail?
    n2: 0,1,2,3,4 primary 10923-16383; 5 replica of n5 fail?
    n3: 0,1,2,3,4 replica of n0; 5 replica of n0 fail?
    n4: 0,1,2,3,4 replica of n1; 5 replica of n1 fail?
    n5: 0 primary 100 fail; 1,2,3,4 primary fail; 5 primary 10923-16383
    open: 5 [100-<-n0]
    readonly 100: 0,5 -CLUSTERDOWN The cluster is down; 1,2,4 -MOVED 100 n0; 3 nil, [nil nil], [nil nil]
    readonly 8000: 0,5 -CLUSTERDOWN The cluster is down; 1,4 x, [x x], [x x]; 2,3 -MOVED 8000 n1
    readonly 16000: 0,5 -CLUSTERDOWN The cluster is down; 1,3,4 -MOVED 16000 n2; 2 x, [x x], [x x]
    replies: OK OK NOKEY NOKEY OK
    state: 0,5 fail; 1,2,3,4 ok
- version: redis-7.0
  schedule: random-156 | 1,1,1 | restart 1; kill 0; start 0; failover 0 force
  outcome:
    epochs: 0,1,2,3,4,5 n1<n2<n0
    get 100: 0 x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 nil
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 16000: 2,5 2
    link: 3,4,5 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 nil, [nil nil], [nil nil]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: random-155 | 2,1,1 | stop 1; cont 1; restart 2
  outcome:
    epochs: 0,1,2,3,4,5,6 n0<n2<n5
    get 100: 0 x; 1,2,3,4,5,6 -MOVED 100 n0
    get 8000: 0,1,2,3,4,6 -MOVED 8000 n5; 5 x
    get 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 nil
    keys 100: 0,3,4 2
    keys 8000: 1,5 2
    link: 1,3,4,6 up
    n0: 0,1,2,3,4,5,6 primary 0-5460
    n1: 0,1,2,3,4,5,6 replica of n5
    n2: 0,1,2,3,4,5,6 primary 10923-16383
    n3: 0,1,2,3,4,5,6 replica of n0
    n4: 0,1,2,3,4,5,6 replica of n0
    n5: 0,1,2,3,4,5,6 primary 5461-10922
    n6: 0,1,2,3,4,5,6 replica of n2
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6 -MOVED 8000 n5; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5 -MOVED 16000 n2; 2,6 nil, [nil nil], [nil nil]
    state: 0,1,2,3,4,5,6 ok
- version: valkey-9.1
  schedule: random-156 | 1,1,1,1 | kill 0 + insert; half 8000 1 3 ima + insert; failover 6 takeover
  outcome:
    acknowledged 111: "4"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    epochs: 1,2,3,4,5,6,7 n1<n3<n4<n6
    get 100: 1,2,3,5,6,7 -MOVED 100 n4; 4 x
    get 8000: 1 -ASK 8000 n3, x; 2,3,4,5,6,7 -MOVED 8000 n1
    get 16000: 1,2,4,5,6,7 -MOVED 16000 n3; 3 x
    keys 100: 4 2
    keys 111: 4 1
    keys 8000: 1,3,5,7 1
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    link: 2,5,7 up
    n0: 1,2,3,4,5,6,7 primary fail
    n1: 1,2,3,4,5,6,7 primary 4096-8191
    n2: 1,2,3,4,5,6,7 replica of n6
    n3: 1,2,3,4,5,6,7 primary 12288-16383
    n4: 1,2,3,4,5,6,7 primary 0-4095
    n5: 1,2,3,4,5,6,7 replica of n1
    n6: 1,2,3,4,5,6,7 primary 8192-12287
    n7: 1,2,3,4,5,6,7 replica of n3
    open: 1,5 [8000->-n3]; 3,7 [8000-<-n1]
    readonly 100: 1,2,3,5,6,7 -MOVED 100 n4; 4 x, [x x], [x x]
    readonly 8000: 1,5 -ASK 8000 n3, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 2,4,6 -MOVED 8000 n1; 3,7 -MOVED 8000 n1, -MOVED 8000 n1, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 16000: 1,2,4,5,6 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    replies: OK OK OK
    state: 1,2,3,4,5,6,7 ok
- version: valkey-9.1
  schedule: random-158 | 1,1,1 | partition 4 + insert; failover 5; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5 n0<n1<n5
    get 100: 0 x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,3,4 -MOVED 16000 n5; 5 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 2,3,4 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 replica of n5
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 primary 10923-16383
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n5; 2,5 x, [x x], [x x]
    state: 0,1,2,3,4,5 ok
- version: redis-8.8
  schedule: random-157 | 2,2,2 | replicate 7 1; partition 5,6,8 + insert; heal; half 16000 2 0 ima
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6,7,8 n0<n1<n2
    get 100: 0 x; 1,2,3,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6,7,8 -MOVED 16000 n2; 2 -ASK 16000 n0, x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 1,5,6,7 2
    keys 8010: 1,5,6,7 1
    keys 16000: 0,2,3,8 1
    keys 16010: 2,3,8 1
    link: 3,4,5,6,7,8 up
    n0: 0,1,2,3,4,5,6,7,8 primary 0-5460
    n1: 0,1,2,3,4,5,6,7,8 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7,8 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7,8 replica of n2
    n4: 0,1,2,3,4,5,6,7,8 replica of n0
    n5: 0,1,2,3,4,5,6,7,8 replica of n1
    n6: 0,1,2,3,4,5,6,7,8 replica of n1
    n7: 0,1,2,3,4,5,6,7,8 replica of n1
    n8: 0,1,2,3,4,5,6,7,8 replica of n2
    open: 0 [16000-<-n2]; 2 [16000->-n0]
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6,7,8 -MOVED 100 n0
    readonly 8000: 0,2,3,4,8 -MOVED 8000 n1; 1,5,6,7 x, [x x], [x x]
    readonly 16000: 0 -MOVED 16000 n2, -MOVED 16000 n2, -TRYAGAIN Multiple keys request during rehashing of slot; 1,4,5,6,7 -MOVED 16000 n2; 2 -ASK 16000 n0, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 3,8 nil, [nil x], [nil x]
    replies: OK OK OK
    state: 0,1,2,3,4,5,6,7,8 ok
- version: redis-8.8
  schedule: random-158 | 1,1,1,1 | kill 5; kill 0; half 16000 3 4 im; kill 3; kill 1
  outcome:
    epochs: 2,6,7 n1<n2<n4<n7; 4 n1<n2<n3<n4<n7
    get 100: 2,4,6,7 -CLUSTERDOWN The cluster is down
    get 8000: 2,4,6,7 -CLUSTERDOWN The cluster is down
    get 16000: 2,4,6,7 -CLUSTERDOWN The cluster is down
    keys 100: 4 2
    keys 16000: 7 2
    link: 6 up
    n0: 2,4,6,7 primary fail
    n1: 2,4,6,7 primary 4096-8191 fail
    n2: 2,4,6,7 primary 8192-12287
    n3: 2,6,7 primary fail; 4 primary 16000 fail
    n4: 2,4,6,7 primary 0-4095
    n5: 2,4,6,7 replica of n1 fail
    n6: 2,4,6,7 replica of n2
    n7: 2,6,7 primary 12288-16383; 4 primary 12288-15999 16001-16383
    open: 4 [16000-<-n3]
    readonly 100: 2,4,6,7 -CLUSTERDOWN The cluster is down
    readonly 8000: 2,4,6,7 -CLUSTERDOWN The cluster is down
    readonly 16000: 2,4,6,7 -CLUSTERDOWN The cluster is down
    replies: OK OK
    state: 2,4,6,7 fail
- version: redis-7.0
  schedule: random-157 | 1,1,1,1 | half 100 0 2 imabts; partition 2 + insert; half 100 6 3 imabt; kill 7 + insert; heal; add 8 6
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    epochs: 0,1,2,3,4,5,6,8 n0<n1<n6<n3
    get 100: 0,1,2,4,5,6,8 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4,5,6,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,5,6,8 -MOVED 16000 n3; 3 x
    keys 100: 2,3 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 2,3 2
    keys 16010: 2,3 1
    keys 16011: 2,3 1
    link: 2,4,5,8 up
    n0: 0,1,2,3,4,5,6,8 primary 0-99 101-4095
    n1: 0,1,2,3,4,5,6,8 primary 4096-8191
    n2: 0,1,2,3,4,5,6,8 replica of n3
    n3: 0,1,2,3,4,5,6,8 primary 100 12288-16383
    n4: 0,1,2,3,4,5,6,8 replica of n0
    n5: 0,1,2,3,4,5,6,8 replica of n1
    n6: 0,1,2,3,4,5,6,8 primary 8192-12287
    n7: 0,1,2,3,4,5,6 replica of n3 fail; 8 replica of - fail
    n8: 0,1,2,3,4,5,6,8 replica of n6
    open: 6 [100->-n3]
    readonly 100: 0,1,4,5,6,8 -MOVED 100 n3; 2,3 x, [x x], [x x]
    readonly 8000: 0,2,3,4,6,8 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,4,5,6,8 -MOVED 16000 n3; 2,3 x, [x x], [x x]
    replies: OK OK OK OK OK OK OK OK OK OK OK
    state: 0,1,2,3,4,5,6,8 ok
- version: redis-7.0
  schedule: random-159 | 1,1,1,1 | stop 0; stop 2; stop 1 + insert; failover 7 force; add 8; forget 3,4,6,7,8 5
  outcome:
    acknowledged 110: "4"
    acknowledged 16010: "3"
    epochs: 3,4,6,7,8 n4<n6<n7; 5 n4<n6<n5<n7
    get 100: 3,4,6,7,8 -CLUSTERDOWN The cluster is down; 5 -MOVED 100 n4
    get 8000: 3,4,6,7,8 -CLUSTERDOWN Hash slot not served; 5 x
    get 16000: 3,4,6,7,8 -CLUSTERDOWN The cluster is down; 5 -MOVED 16000 n7
    keys 100: 4 2
    keys 110: 4 1
    keys 8000: 5 2
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    link: 3 up
    n0: 3,4,5,6,7,8 primary fail
    n1: 3,4,5,6,7,8 primary fail
    n2: 3,4,5,6,7,8 primary fail
    n3: 3,4,5,6,7,8 replica of n7
    n4: 3,4,5,6,7,8 primary 0-4095
    n5: 5 primary 4096-8191
    n6: 3,4,5,6,7,8 primary 8192-12287
    n7: 3,4,5,6,7,8 primary 12288-16383
    n8: 3,4,5,6,7,8 primary
    readonly 100: 3,4,6,7,8 -CLUSTERDOWN The cluster is down; 5 -MOVED 100 n4
    readonly 8000: 3,4,6,7,8 -CLUSTERDOWN Hash slot not served; 5 x, [x x], [x x]
    readonly 16000: 3,4,6,7,8 -CLUSTERDOWN The cluster is down; 5 -MOVED 16000 n7
    state: 3,4,6,7,8 fail; 5 ok
- version: valkey-9.1
  schedule: random-157 | 2,2,2 | half 16000 2 0 imabs; half 8000 1 2 i + insert; failover 8 force; kill 8; failover 5 takeover; restart 5
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6,7 n0<n2<n5
    get 100: 0 x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,1,2,3,4,6,7 -MOVED 8000 n5; 5 nil
    get 16000: 0 x; 1,2,3,4,5,6,7 -MOVED 16000 n0
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 16000: 0,3,4 2
    keys 16010: 2,7 1
    link: 1,3,4,6,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-5460 16000
    n1: 0,1,2,3,4,5,6,7 replica of n5
    n2: 0,1,2,3,4,5,6,7 primary 10923-15999 16001-16383
    n3: 0,1,2,3,4,5,6,7 replica of n0
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 primary 5461-10922
    n6: 0,1,2,3,4,5,6,7 replica of n5
    n7: 0,1,2,3,4,5,6,7 replica of n2
    n8: 0,1,2,3,4,5,6,7 primary fail
    open: 2,7 [8000-<-n5]
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6,7 -MOVED 100 n0
    readonly 8000: 0,3,4 -MOVED 8000 n5; 1,5,6 nil, [nil nil], [nil nil]; 2,7 -MOVED 8000 n5, -MOVED 8000 n5, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 16000: 0,3,4 x, [x x], [x x]; 1,2,5,6,7 -MOVED 16000 n0
    replies: OK OK OK OK OK OK
    state: 0,1,2,3,4,5,6,7 ok
- version: redis-7.0
  schedule: random-164 | 1,1,1,1 | failover 5 force + insert; partition 4,6 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "5"
    acknowledged 8011: "5"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    epochs: 0,1,2,3,4,5,6,7 n0<n2<n3<n5
    get 100: 0 x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,1,2,3,4,6,7 -MOVED 8000 n5; 5 x
    get 16000: 0,1,2,4,5,6,7 -MOVED 16000 n3; 3 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    link: 1,4,6,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-4095
    n1: 0,1,2,3,4,5,6,7 replica of n5
    n2: 0,1,2,3,4,5,6,7 primary 8192-12287
    n3: 0,1,2,3,4,5,6,7 primary 12288-16383
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 primary 4096-8191
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,3,4,5,6,7 replica of n3
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6,7 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6,7 -MOVED 8000 n5; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,2,4,5,6 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7 ok
- version: redis-7.0
  schedule: random-162 | 1,1,1,1 | partition 6 + insert; heal; replicate 4 0 + insert; half 8000 1 0 i
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    epochs: 0,1,2,3,4,5,6,7 n0<n1<n2<n3
    get 100: 0 x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,5,6,7 -MOVED 16000 n3; 3 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    link: 4,5,6,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-4095
    n1: 0,1,2,3,4,5,6,7 primary 4096-8191
    n2: 0,1,2,3,4,5,6,7 primary 8192-12287
    n3: 0,1,2,3,4,5,6,7 primary 12288-16383
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 replica of n1
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,3,4,5,6,7 replica of n3
    open: 0 [8000-<-n1]
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6,7 -MOVED 100 n0
    readonly 8000: 0 -MOVED 8000 n1, -MOVED 8000 n1, -TRYAGAIN Multiple keys request during rehashing of slot; 1,5 x, [x x], [x x]; 2,3,4,6,7 -MOVED 8000 n1
    readonly 16000: 0,1,2,4,5,6 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    replies: OK
    state: 0,1,2,3,4,5,6,7 ok
- version: redis-8.8
  schedule: random-161 | 2,1,1 | half 16000 2 1 im; stop 2; kill 4 + insert; kill 1 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 16010: "6"
    acknowledged 16011: "6"
    epochs: 0,3,5,6 n0<n6<n5
    get 100: 0 x; 3,5,6 -MOVED 100 n0
    get 8000: 0,3,6 -MOVED 8000 n5; 5 x
    get 16000: 0,3,5 -MOVED 16000 n6; 6 x
    keys 100: 0 2
    keys 110: 0 1
    keys 111: 0 1
    keys 8000: 5 2
    keys 16000: 3,6 2
    keys 16010: 3,6 1
    keys 16011: 3,6 1
    link: 3 up
    n0: 0,3,5,6 primary 0-5460
    n1: 0,3,5,6 primary fail
    n2: 0,3,5,6 primary fail
    n3: 0,3,5,6 replica of n6
    n4: 0,3,5,6 replica of n0 fail
    n5: 0,3,5,6 primary 5461-10922
    n6: 0,3,5,6 primary 10923-16383
    readonly 100: 0 x, [x x], [x x]; 3,5,6 -MOVED 100 n0
    readonly 8000: 0,3,6 -MOVED 8000 n5; 5 x, [x x], [x x]
    readonly 16000: 0,5 -MOVED 16000 n6; 3,6 x, [x x], [x x]
    replies: OK OK
    state: 0,3,5,6 ok
- version: redis-8.8
  schedule: random-162 | 1,1,1 | add 6 + insert; partition 0,3 + insert; failover 4 takeover; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4,5,6 n0<n2<n4
    get 100: 0 x; 1,2,3,4,5,6 -MOVED 100 n0
    get 8000: 0,1,2,3,5,6 -MOVED 8000 n4; 4 x
    get 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    link: 1,3,5 up
    n0: 0,1,2,3,4,5,6 primary 0-5460
    n1: 0,1,2,3,4,5,6 replica of n4
    n2: 0,1,2,3,4,5,6 primary 10923-16383
    n3: 0,1,2,3,4,5,6 replica of n0
    n4: 0,1,2,3,4,5,6 primary 5461-10922
    n5: 0,1,2,3,4,5,6 replica of n2
    n6: 0,1,2,3,4,5,6 primary
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5,6 -MOVED 100 n0
    readonly 8000: 0,2,3,5,6 -MOVED 8000 n4; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4,6 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    state: 0,1,2,3,4,5,6 ok
- version: valkey-9.1
  schedule: random-164 | 1,1,1 | partition 0,3,4 + insert; restart 2; failover 3; forget 0,1,2,3,4 5; heal
  unsettled: true
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5 n0<n1<n2
    get 100: 0 x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 nil
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1 1
    link: 3,4,5 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 5 replica of n2
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 nil, [nil nil], [nil nil]
    state: 0,1,2,3,4,5 ok
- version: redis-7.0
  schedule: random-160 | 2,1,1 | failover 3 takeover; stop 5; failover 6 + insert; cont 5; kill 3 + insert
  outcome:
    acknowledged 110: "3"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "6"
    acknowledged 16011: "6"
    epochs: 0,1,2,4,5,6 n1<n6<n4
    get 100: 0,1,2,5,6 -MOVED 100 n4; 4 x
    get 8000: 0,2,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,5 -MOVED 16000 n6; 6 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    keys 16011: 2,6 1
    link: 0,2,5 up
    n0: 0,1,2,4,5,6 replica of n4
    n1: 0,1,2,4,5,6 primary 5461-10922
    n2: 0,1,2,4,5,6 replica of n6
    n3: 0,1,2,4,5,6 primary fail
    n4: 0,1,2,4,5,6 primary 0-5460
    n5: 0,1,2,4,5,6 replica of n1
    n6: 0,1,2,4,5,6 primary 10923-16383
    readonly 100: 0,4 x, [x x], [x x]; 1,2,5,6 -MOVED 100 n4
    readonly 8000: 0,2,4,6 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,4,5 -MOVED 16000 n6; 2,6 x, [x x], [x x]
    state: 0,1,2,4,5,6 ok
- version: redis-8.8
  schedule: random-163 | 2,1,1 | forget 1 0; kill 1 + insert; failover 3 takeover + insert; start 1 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 112: "3"
    acknowledged 8012: "5"
    acknowledged 16012: "2"
    epochs: 0,1,2,3,4,5,6 n2<n3<n5
    get 100: 0,1,2,4,5,6 -MOVED 100 n3; 3 x
    get 8000: 0,1,2,3,4,6 -MOVED 8000 n5; 5 x
    get 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 112: 0,3,4 1
    keys 8000: 1,5 2
    keys 8012: 1,5 1
    keys 16000: 2,6 2
    keys 16012: 2,6 1
    link: 0,1,4,6 up
    n0: 0 replica of n3
    n1: 0,1,2,3,4,5,6 replica of n5
    n2: 0,1,2,3,4,5,6 primary 10923-16383
    n3: 0,1,2,3,4,5,6 primary 0-5460
    n4: 0,1,2,3,4,5,6 replica of n3
    n5: 0,1,2,3,4,5,6 primary 5461-10922
    n6: 0,1,2,3,4,5,6 replica of n2
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6 -MOVED 100 n3
    readonly 8000: 0,2,3,4,6 -MOVED 8000 n5; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6 ok
- version: redis-7.0
  schedule: random-163 | 1,1,1 | half 100 0 1 i + insert; add 6 2; failover 5 force; half 100 0 1 im; failover 3 force + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "3"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "5"
    epochs: 0,1,2,3,4,5,6 n1<n5<n3
    get 100: 0,2,4,5,6 -MOVED 100 n3; 1 -CLUSTERDOWN Hash slot not served; 3 x
    get 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 -CLUSTERDOWN The cluster is down
    get 16000: 0,2,3,4,6 -MOVED 16000 n5; 1 -CLUSTERDOWN The cluster is down; 5 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 2,5,6 2
    keys 16010: 2,5,6 1
    keys 16011: 2,5,6 1
    link: 0,2,4,6 up
    n0: 0,1,2,3,4,5,6 replica of n3
    n1: 0,1,2,3,4,5,6 primary 5461-10922
    n2: 0,1,2,3,4,5,6 replica of n5
    n3: 0,2,3,4,5,6 primary 0-5460; 1 primary 0-99 101-5460
    n4: 0,1,2,3,4,5,6 replica of n1
    n5: 0,1,2,3,4,5,6 primary 10923-16383
    n6: 0,1,2,3,4,5,6 replica of n5
    open: 1 [100-<-n0]
    readonly 100: 0,3 x, [x x], [x x]; 1 -CLUSTERDOWN Hash slot not served; 2,4,5,6 -MOVED 100 n3
    readonly 8000: 0,2,3,5,6 -MOVED 8000 n1; 1 -CLUSTERDOWN The cluster is down; 4 x, [x x], [x x]
    readonly 16000: 0,3,4 -MOVED 16000 n5; 1 -CLUSTERDOWN The cluster is down; 2,5,6 x, [x x], [x x]
    replies: OK OK OK
    state: 0,2,3,4,5,6 ok; 1 fail
- version: redis-7.0
  schedule: random-161 | 1,1,1 | partition 3 + insert; failover 4; failover 3; half 8000 4 2 m; forget 0,1,2,4,5 3; heal
  unsettled: true
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5 n0<n2<n4
    get 100: 0 x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,1,2,3,5 -MOVED 8000 n4; 4 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 1,3,5 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 replica of n4
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 3 replica of n0
    n4: 0,1,2,3,4,5 primary 5461-10922
    n5: 0,1,2,3,4,5 replica of n2
    open: 4 [8000->-n2]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n4; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK
    state: 0,1,2,3,4,5 ok
- version: redis-8.8
  schedule: random-160 | 1,1,1 | failover 5 takeover + insert; half 8000 1 0 ima; half 16000 5 1 im; failover 3 + insert; kill 4; start 4
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "3"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "5"
    acknowledged 16011: "5"
    epochs: 0,1,2,3,4,5 n1<n5<n3
    get 100: 0,1,2,4,5 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 -ASK 8000 n0, x
    get 16000: 0,1,2,3,4 -MOVED 16000 n5; 5 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,4 1
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    link: 0,2,4 up
    n0: 0,1,2,3,4,5 replica of n3
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 replica of n5
    n3: 0,1,2,3,4,5 primary 0-5460
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 primary 10923-16383
    open: 1 [16000-<-n5] [8000->-n0]; 5 [16000->-n1]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n3
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1 -ASK 8000 n0, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 4 nil, [nil x], [nil x]
    readonly 16000: 0,3,4 -MOVED 16000 n5; 1 -MOVED 16000 n5, -MOVED 16000 n5, -TRYAGAIN Multiple keys request during rehashing of slot; 2,5 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 0,1,2,3,4,5 ok
- version: redis-8.8
  schedule: random-164 | 1,1,1 | failover 5 takeover; forget 0,1,2,3,5 4; failover 3; failover 0; failover 3 takeover; restart 4
  outcome:
    epochs: 0,1,2,3,4,5 n1<n5<n3
    get 100: 0,1,2,4,5 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,3,4 -MOVED 16000 n5; 5 x
    keys 100: 0,3 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 0,2,4 up
    n0: 0,1,2,3,4,5 replica of n3
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 replica of n5
    n3: 0,1,2,3,4,5 primary 0-5460
    n4: 4 replica of n1
    n5: 0,1,2,3,4,5 primary 10923-16383
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n3
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n5; 2,5 x, [x x], [x x]
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: random-160 | 1,1,1 | failover 5 force + insert; partition 0,3,4 + insert; replicate 3 1 + insert; heal; failover 4 force + insert; add 6
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 113: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8013: "4"
    acknowledged 16010: "5"
    acknowledged 16011: "5"
    acknowledged 16013: "5"
    epochs: 0,1,2,3,4,5,6 n0<n5<n4
    get 100: 0 x; 1,2,3,4,5,6 -MOVED 100 n0
    get 8000: 0,1,2,3,5,6 -MOVED 8000 n4; 4 x
    get 16000: 0,1,2,3,4,6 -MOVED 16000 n5; 5 x
    keys 100: 0 2
    keys 110: 0 1
    keys 111: 0 1
    keys 113: 0 1
    keys 8000: 1,3,4 2
    keys 8010: 1,3,4 1
    keys 8013: 1,3,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    keys 16013: 2,5 1
    link: 1,2,3 up
    n0: 0,1,2,3,4,5,6 primary 0-5460
    n1: 0,1,2,3,4,5,6 replica of n4
    n2: 0,1,2,3,4,5,6 replica of n5
    n3: 0,1,2,3,4,5,6 replica of n4
    n4: 0,1,2,3,4,5,6 primary 5461-10922
    n5: 0,1,2,3,4,5,6 primary 10923-16383
    n6: 0,1,2,3,4,5,6 primary
    readonly 100: 0 x, [x x], [x x]; 1,2,3,4,5,6 -MOVED 100 n0
    readonly 8000: 0,2,5,6 -MOVED 8000 n4; 1,3,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4,6 -MOVED 16000 n5; 2,5 x, [x x], [x x]
    state: 0,1,2,3,4,5,6 ok
- version: valkey-9.1
  schedule: random-161 | 2,2,2 | restart 1; stop 8; cont 8; partition 2 + insert; heal; kill 4 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "8"
    epochs: 0,1,2,3,5,6,7,8 n0<n1<n8
    get 100: 0 x; 1,2,3,5,6,7,8 -MOVED 100 n0
    get 8000: 0,2,3,5,6,7,8 -MOVED 8000 n1; 1 nil
    get 16000: 0,1,2,3,5,6,7 -MOVED 16000 n8; 8 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8010: 1,5,6 1
    keys 8011: 1,5,6 1
    keys 16000: 2,7,8 2
    keys 16011: 2,7,8 1
    link: 2,3,5,6,7 up
    n0: 0,1,2,3,5,6,7,8 primary 0-5460
    n1: 0,1,2,3,5,6,7,8 primary 5461-10922
    n2: 0,1,2,3,5,6,7,8 replica of n8
    n3: 0,1,2,3,5,6,7,8 replica of n0
    n4: 0,1,2,3,5,6,7,8 replica of n0 fail
    n5: 0,1,2,3,5,6,7,8 replica of n1
    n6: 0,1,2,3,5,6,7,8 replica of n1
    n7: 0,1,2,3,5,6,7,8 replica of n8
    n8: 0,1,2,3,5,6,7,8 primary 10923-16383
    readonly 100: 0,3 x, [x x], [x x]; 1,2,5,6,7,8 -MOVED 100 n0
    readonly 8000: 0,2,3,7,8 -MOVED 8000 n1; 1,5,6 nil, [nil nil], [nil nil]
    readonly 16000: 0,1,3,5,6 -MOVED 16000 n8; 2,7,8 x, [x x], [x x]
    state: 0,1,2,3,5,6,7,8 ok
- version: valkey-9.1
  schedule: random-162 | 2,1,1 | kill 1; half 8000 5 2 imab; replicate 3 0; replicate 4 0; half 16000 2 0 i; replicate 6 5 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "5"
    acknowledged 16010: "2"
    epochs: 0,2,3,4,5,6 n0<n2<n5
    get 100: 0 x; 2,3,4,5,6 -MOVED 100 n0
    get 8000: 0,2,3,4,6 -MOVED 8000 n5; 5 -ASK 8000 n2
    get 16000: 0,3,4,5,6 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 8000: 2 2
    keys 8010: 5,6 1
    keys 16000: 2 2
    keys 16010: 2 1
    link: 3,4,6 up
    n0: 0,2,3,4,5,6 primary 0-5460
    n1: 0,2,3,4,5,6 primary fail
    n2: 0,2,3,4,5,6 primary 10923-16383
    n3: 0,2,3,4,5,6 replica of n0
    n4: 0,2,3,4,5,6 replica of n0
    n5: 0,2,3,4,5,6 primary 5461-10922
    n6: 0,2,3,4,5,6 replica of n5
    open: 0,3,4 [16000-<-n2]; 2 [8000-<-n5]; 5,6 [8000->-n2]
    readonly 100: 0,3,4 x, [x x], [x x]; 2,5,6 -MOVED 100 n0
    readonly 8000: 0,3,4 -MOVED 8000 n5; 2 -MOVED 8000 n5, -MOVED 8000 n5, [x x]; 5,6 -ASK 8000 n2
    readonly 16000: 0,3,4 -MOVED 16000 n2, -MOVED 16000 n2, -TRYAGAIN Multiple keys request during rehashing of slot; 2 x, [x x], [x x]; 5,6 -MOVED 16000 n2
    replies: OK OK OK OK OK
    state: 0,2,3,4,5,6 ok
- version: valkey-9.1
  schedule: random-163 | 1,1,1,1 | half 8000 1 2 ima; failover 6 + insert; kill 6; add 8 3; kill 1 + insert; stop 7 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8010: "1"
    acknowledged 8012: "5"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    acknowledged 16012: "3"
    epochs: 0,2,3,4,5,8 n0<n3<n2<n5
    get 100: 0 x; 2,3,4,5,8 -MOVED 100 n0
    get 8000: 0,2,3,4,8 -MOVED 8000 n5; 5 -ASK 8000 n2, x
    get 16000: 0,2,4,5,8 -MOVED 16000 n3; 3 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 112: 0,4 1
    keys 8000: 2,5,8 1
    keys 8010: 5 1
    keys 8012: 5 1
    keys 16000: 3 2
    keys 16010: 3 1
    keys 16011: 3 1
    keys 16012: 3 1
    link: 4,8 up
    n0: 0,2,3,4,5,8 primary 0-4095
    n1: 0,2,3,4,5,8 primary fail
    n2: 0,2,3,4,5,8 primary 8192-12287
    n3: 0,2,3,4,5,8 primary 12288-16383
    n4: 0,2,3,4,5,8 replica of n0
    n5: 0,2,3,4,5,8 primary 4096-8191
    n6: 0,2,3,4,5,8 primary fail
    n7: 0,2,3,4,5,8 replica of n3 fail
    n8: 0,2,3,4,5,8 replica of n2
    open: 2,8 [8000-<-n5]; 5 [8000->-n2]
    readonly 100: 0,4 x, [x x], [x x]; 2,3,5,8 -MOVED 100 n0
    readonly 8000: 0,3,4 -MOVED 8000 n5; 2,8 -MOVED 8000 n5, -MOVED 8000 n5, -TRYAGAIN Multiple keys request during rehashing of slot; 5 -ASK 8000 n2, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 16000: 0,2,4,5,8 -MOVED 16000 n3; 3 x, [x x], [x x]
    replies: OK OK OK
    state: 0,2,3,4,5,8 ok
- version: redis-7.0
  schedule: random-166 | 1,1,1 | forget 5 4; failover 3 takeover; half 8000 1 2 m
  outcome:
    epochs: 0,1,2,3,4,5 n1<n2<n3
    get 100: 0,1,2,4,5 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 0,4,5 up
    n0: 0,1,2,3,4,5 replica of n3
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 primary 0-5460
    n4: 0,1,2,3,4 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    open: 1 [8000->-n2]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n3
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK
    state: 0,1,2,3,4,5 ok
- version: redis-7.0
  schedule: random-165 | 1,1,1 | kill 2; start 2; failover 4 force; add 6
  outcome:
    epochs: 0,1,2,3,4,5,6 n0<n5<n4
    get 100: 0 x; 1,2,3,4,5,6 -MOVED 100 n0
    get 8000: 0,1,2,3,5,6 -MOVED 8000 n4; 4 x
    get 16000: 0,1,2,3,4,6 -MOVED 16000 n5; 5 x
    keys 100: 0,3 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 1,2,3 up
    n0: 0,1,2,3,4,5,6 primary 0-5460
    n1: 0,1,2,3,4,5,6 replica of n4
    n2: 0,1,2,3,4,5,6 replica of n5
    n3: 0,1,2,3,4,5,6 replica of n0
    n4: 0,1,2,3,4,5,6 primary 5461-10922
    n5: 0,1,2,3,4,5,6 primary 10923-16383
    n6: 0,1,2,3,4,5,6 primary
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5,6 -MOVED 100 n0
    readonly 8000: 0,2,3,5,6 -MOVED 8000 n4; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4,6 -MOVED 16000 n5; 2,5 x, [x x], [x x]
    state: 0,1,2,3,4,5,6 ok
- version: redis-8.8
  schedule: random-169 | 1,1,1 | stop 4; half 100 0 2 ima; restart 0 + insert
  outcome:
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,5 n0<n1<n2
    get 100: 0 -ASK 100 n2; 1,2,3,5 -MOVED 100 n0
    get 8000: 0,2,3,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,5 -MOVED 16000 n2; 2 x
    keys 100: 2 1
    keys 8000: 1 2
    keys 8010: 1 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 3,5 up
    n0: 0,1,2,3,5 primary 0-5460
    n1: 0,1,2,3,5 primary 5461-10922
    n2: 0,1,2,3,5 primary 10923-16383
    n3: 0,1,2,3,5 replica of n0
    n4: 0,1,2,3,5 replica of n1 fail
    n5: 0,1,2,3,5 replica of n2
    open: 0 [100->-n2]; 2 [100-<-n0]
    readonly 100: 0 -ASK 100 n2; 1,5 -MOVED 100 n0; 2 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot; 3 nil, [nil nil], [nil nil]
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1 x, [x x], [x x]
    readonly 16000: 0,1,3 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK
    state: 0,1,2,3,5 ok
- version: valkey-9.1
  schedule: random-165 | 1,1,1 | kill 1; failover 5 takeover + insert; half 16000 5 4 i
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "4"
    acknowledged 16010: "5"
    epochs: 0,2,3,4,5 n0<n4<n5
    get 100: 0 x; 2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,5 -MOVED 8000 n4; 4 x
    get 16000: 0,2,3,4 -MOVED 16000 n5; 5 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 4 2
    keys 8010: 4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 2,3 up
    n0: 0,2,3,4,5 primary 0-5460
    n1: 0,2,3,4,5 primary fail
    n2: 0,2,3,4,5 replica of n5
    n3: 0,2,3,4,5 replica of n0
    n4: 0,2,3,4,5 primary 5461-10922
    n5: 0,2,3,4,5 primary 10923-16383
    open: 4 [16000-<-n5]
    readonly 100: 0,3 x, [x x], [x x]; 2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n4; 4 x, [x x], [x x]
    readonly 16000: 0,3 -MOVED 16000 n5; 2,5 x, [x x], [x x]; 4 -MOVED 16000 n5, -MOVED 16000 n5, -TRYAGAIN Multiple keys request during rehashing of slot
    replies: OK
    state: 0,2,3,4,5 ok
- version: valkey-9.1
  schedule: random-167 | 1,1,1 | half 8000 1 2 imab; kill 0 + insert; half 100 3 1 imabt
  outcome:
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 1,2,3,4,5 n2<n3<n1
    get 100: 1 x; 2,3,4,5 -MOVED 100 n1
    get 8000: 1 -ASK 8000 n2; 2,3,4,5 -MOVED 8000 n1
    get 16000: 1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 1,4 2
    keys 8000: 2,5 2
    keys 8010: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 4,5 up
    n0: 1,2,3,4,5 primary fail
    n1: 1,2,3,4,5 primary 100 5461-10922
    n2: 1,2,3,4,5 primary 10923-16383
    n3: 1,2,3,4,5 primary 0-99 101-5460
    n4: 1,2,3,4,5 replica of n1
    n5: 1,2,3,4,5 replica of n2
    open: 1,4 [8000->-n2]; 2,5 [8000-<-n1]
    readonly 100: 1,4 x, [x x], [x x]; 2,3,5 -MOVED 100 n1
    readonly 8000: 1,4 -ASK 8000 n2; 2,5 -MOVED 8000 n1, -MOVED 8000 n1, [x x]; 3 -MOVED 8000 n1
    readonly 16000: 1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK OK OK OK OK OK OK
    state: 1,2,3,4,5 ok
- version: redis-8.8
  schedule: random-165 | 1,1,1 | partition 2,5 + insert; forget 0,2,3,4,5 1; failover 3 + insert; kill 1
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,2,3,5 n0<n2; 4 n0<n1<n2
    get 100: 0,2,3,4,5 -CLUSTERDOWN The cluster is down
    get 8000: 0,2,3,5 -CLUSTERDOWN Hash slot not served; 4 -CLUSTERDOWN The cluster is down
    get 16000: 0,2,3,4,5 -CLUSTERDOWN The cluster is down
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 4 2
    keys 8010: 4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 3,5 up; 4 down
    n0: 0,3,4 primary 0-5460; 2,5 primary 0-5460 fail?
    n1: 4 primary 5461-10922 fail?
    n2: 0,3,4 primary 10923-16383 fail; 2,5 primary 10923-16383
    n3: 0,3,4 replica of n0; 2,5 replica of n0 fail?
    n4: 0,3 replica of -; 2,5 replica of - fail?; 4 replica of n1
    n5: 0,3,4 replica of n2 fail; 2,5 replica of n2
    readonly 100: 0,2,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,2,3,5 -CLUSTERDOWN Hash slot not served; 4 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,2,3,4,5 -CLUSTERDOWN The cluster is down
    state: 0,2,3,4,5 fail
- version: redis-7.0
  schedule: random-169 | 2,2,2 | replicate 7 1; replicate 5 2 + insert; partition 0 + insert; half 8000 1 2 m
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0 n0<n1<n2; 1,2,3,4,5,6,7,8 n1<n2<n3
    get 100: 0 -CLUSTERDOWN The cluster is down; 1,2,4,5,6,7,8 -MOVED 100 n3; 3 x
    get 8000: 0 -CLUSTERDOWN The cluster is down; 1 x; 2,3,4,5,6,7,8 -MOVED 8000 n1
    get 16000: 0 -CLUSTERDOWN The cluster is down; 1,3,4,5,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 111: 0 1
    keys 8000: 1,6,7 2
    keys 8010: 1,6,7 1
    keys 8011: 1,6,7 1
    keys 16000: 2,5,8 2
    keys 16010: 2,5,8 1
    keys 16011: 2,5,8 1
    link: 4,5,6,7,8 up
    n0: 0 primary 0-5460; 1,2,3,4,5,6,7,8 primary fail
    n1: 0 primary 5461-10922 fail?; 1,2,3,4,5,6,7,8 primary 5461-10922
    n2: 0 primary 10923-16383 fail?; 1,2,3,4,5,6,7,8 primary 10923-16383
    n3: 0 replica of n0 fail?; 1,2,3,4,5,6,7,8 primary 0-5460
    n4: 0 replica of n0 fail?; 1,2,3,4,5,6,7,8 replica of n3
    n5: 0 replica of n2 fail?; 1,2,3,4,5,6,7,8 replica of n2
    n6: 0 replica of n1 fail?; 1,2,3,4,5,6,7,8 replica of n1
    n7: 0 replica of n1 fail?; 1,2,3,4,5,6,7,8 replica of n1
    n8: 0 replica of n2 fail?; 1,2,3,4,5,6,7,8 replica of n2
    open: 1 [8000->-n2]
    readonly 100: 0 -CLUSTERDOWN The cluster is down; 1,2,5,6,7,8 -MOVED 100 n3; 3,4 x, [x x], [x x]
    readonly 8000: 0 -CLUSTERDOWN The cluster is down; 1,6,7 x, [x x], [x x]; 2,3,4,5,8 -MOVED 8000 n1
    readonly 16000: 0 -CLUSTERDOWN The cluster is down; 1,3,4,6,7 -MOVED 16000 n2; 2,5,8 x, [x x], [x x]
    replies: OK
    state: 0 fail; 1,2,3,4,5,6,7,8 ok
- version: redis-8.8
  schedule: random-168 | 2,1,1 | kill 6 + insert; kill 3 + insert; start 6; partition 0,2,6 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    acknowledged 16012: "2"
    epochs: 0,1,2,4,5,6 n0<n1<n2
    get 100: 0,1,2,4,5,6 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,4,5,6 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,4,5,6 -CLUSTERDOWN The cluster is down
    keys 100: 0,6 2
    keys 110: 0,6 1
    keys 111: 0,6 1
    keys 112: 0,6 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 8012: 1,5 1
    keys 16000: 2,4 2
    keys 16010: 2,4 1
    keys 16011: 2,4 1
    keys 16012: 2 1
    link: 4,5,6 up
    n0: 0,2,6 primary 0-5460; 1,4,5 primary 0-5460 fail?
    n1: 0,2,6 primary 5461-10922 fail; 1,4,5 primary 5461-10922
    n2: 0,2,6 primary 10923-16383; 1,4,5 primary 10923-16383 fail?
    n3: 0,1,2,4,5,6 replica of n0 fail
    n4: 0,2,6 replica of n2 fail; 1,4,5 replica of n2
    n5: 0,2,6 replica of n1 fail; 1,4,5 replica of n1
    n6: 0,2,6 replica of n0; 1,4,5 replica of n2 fail?
    readonly 100: 0,1,2,4,5,6 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,2,4,5,6 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,4,5,6 -CLUSTERDOWN The cluster is down
    state: 0,1,2,4,5,6 fail
- version: valkey-9.1
  schedule: random-169 | 1,1,1 | kill 2 + insert; kill 3; partition 4 + insert; half 16000 5 1 i; failover 4 takeover
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16011: "5"
    epochs: 0,1,5 n0<n1<n5; 4 n0<n5<n4
    get 100: 0 x; 1,5 -MOVED 100 n0; 4 -CLUSTERDOWN The cluster is down
    get 8000: 0,5 -MOVED 8000 n1; 1 x; 4 -CLUSTERDOWN The cluster is down
    get 16000: 0,1 -MOVED 16000 n5; 4 -CLUSTERDOWN The cluster is down; 5 x
    keys 100: 0 2
    keys 110: 0 1
    keys 111: 0 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1 1
    keys 16000: 5 2
    keys 16011: 5 1
    n0: 0,1,5 primary 0-5460; 4 primary 0-5460 fail?
    n1: 0,1,5 primary 5461-10922; 4 primary fail?
    n2: 0,1,4,5 primary fail
    n3: 0,1,4,5 replica of n0 fail
    n4: 0,1,5 replica of n1 fail; 4 primary 5461-10922
    n5: 0,1,5 primary 10923-16383; 4 primary 10923-16383 fail?
    readonly 100: 0 x, [x x], [x x]; 1,5 -MOVED 100 n0; 4 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,5 -MOVED 8000 n1; 1 x, [x x], [x x]; 4 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1 -MOVED 16000 n5; 4 -CLUSTERDOWN The cluster is down; 5 x, [x x], [x x]
    replies: -NOREPLICAS
    state: 0,1,5 ok; 4 fail
- version: redis-7.0
  schedule: random-167 | 1,1,1,1 | add 8 + insert; partition 3 + insert; heal; partition 0,1 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    acknowledged 16012: "7"
    epochs: 0,1,2,3,4,5,6,7,8 n0<n1<n2<n7
    get 100: 0 x; 1,2,3,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,3,4,5,6,8 -MOVED 16000 n7; 7 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 112: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 8012: 1,5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16012: 3,7 1
    link: 3,4,5,6 up
    n0: 0,1,2,3,4,5,6,7,8 primary 0-4095
    n1: 0,1,2,3,4,5,6,7,8 primary 4096-8191
    n2: 0,1,2,3,4,5,6,7,8 primary 8192-12287
    n3: 0,1,2,3,4,5,6,7,8 replica of n7
    n4: 0,1,2,3,4,5,6,7,8 replica of n0
    n5: 0,1,2,3,4,5,6,7,8 replica of n1
    n6: 0,1,2,3,4,5,6,7,8 replica of n2
    n7: 0,1,2,3,4,5,6,7,8 primary 12288-16383
    n8: 0,1,2,3,4,5,6,7,8 primary
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6,7,8 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6,7,8 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,2,4,5,6,8 -MOVED 16000 n7; 3,7 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8 ok
- version: redis-8.8
  schedule: random-166 | 2,1,1 | add 7 0; forget 1 7 + insert; failover 6 takeover; kill 5 + insert; start 5
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "6"
    epochs: 0,1,2,3,4,5,6,7 n0<n1<n6
    get 100: 0 x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,3,4,5,7 -MOVED 16000 n6; 6 x
    keys 100: 0,4,7 2
    keys 110: 0,4,7 1
    keys 111: 0,4,7 1
    keys 8000: 1,3,5 2
    keys 8010: 1,3,5 1
    keys 8011: 1,3,5 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    keys 16011: 2,6 1
    link: 2,3,4,5,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-5460
    n1: 0,1,2,3,4,5,6,7 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7 replica of n6
    n3: 0,1,2,3,4,5,6,7 replica of n1
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 replica of n1
    n6: 0,1,2,3,4,5,6,7 primary 10923-16383
    n7: 7 replica of n0
    readonly 100: 0,4,7 x, [x x], [x x]; 1,2,3,5,6 -MOVED 100 n0
    readonly 8000: 0,2,4,6,7 -MOVED 8000 n1; 1,3,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,7 -MOVED 16000 n6; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7 ok
- version: redis-8.8
  schedule: random-167 | 1,1,1,1 | kill 2 + insert; partition 1,5 + insert; heal; forget 0,1,3,4,5,6,7 2; half 100 0 6 imabs
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    epochs: 0,1,3,4,5,6,7 n0<n1<n3<n6
    get 100: 0 -MOVED 100 n6; 1,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,4,5,6,7 -MOVED 16000 n3; 3 x
    keys 100: 6 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    link: 4,5,7 up
    n0: 0 primary 0-99 101-4095; 1,3,4,5,6,7 primary 0-4095
    n1: 0,1,3,4,5,6,7 primary 4096-8191
    n3: 0,1,3,4,5,6,7 primary 12288-16383
    n4: 0,1,3,4,5,6,7 replica of n0
    n5: 0,1,3,4,5,6,7 replica of n1
    n6: 0 primary 100 8192-12287; 1,3,4,5,6,7 primary 8192-12287
    n7: 0,1,3,4,5,6,7 replica of n3
    open: 6 [100-<-n0]
    readonly 100: 0 -MOVED 100 n6; 1,3,5,7 -MOVED 100 n0; 4 nil, [nil nil], [nil nil]; 6 -MOVED 100 n0, -MOVED 100 n0, [x x]
    readonly 8000: 0,3,4,6,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,4,5,6 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 0,1,3,4,5,6,7 ok
- version: redis-7.0
  schedule: random-168 | 1,1,1,1 | half 100 0 3 imab; failover 4 + insert; half 8000 1 2 i; replicate 5 1; failover 6 takeover; stop 5
  outcome:
    acknowledged 110: "4"
    acknowledged 8010: "1"
    epochs: 0,1,2,3,4,6,7 n1<n3<n4<n6
    get 100: 0,1,2,6,7 -MOVED 100 n4; 3 -CLUSTERDOWN Hash slot not served; 4 nil
    get 8000: 0,2,4,6,7 -MOVED 8000 n1; 1 x; 3 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,4,6,7 -MOVED 16000 n3; 3 -CLUSTERDOWN The cluster is down
    keys 100: 3,7 2
    keys 110: 0,4 1
    keys 8000: 1 2
    keys 8010: 1 1
    keys 16000: 3,7 2
    link: 0,2,7 up
    n0: 0,1,2,3,4,6,7 replica of n4
    n1: 0,1,2,3,4,6,7 primary 4096-8191
    n2: 0,1,2,3,4,6,7 replica of n6
    n3: 0,1,2,3,4,6,7 primary 12288-16383
    n4: 0,1,2,4,6,7 primary 0-4095; 3 primary 0-99 101-4095
    n5: 0,1,2,3,4,6,7 replica of n1 fail
    n6: 0,1,2,3,4,6,7 primary 8192-12287
    n7: 0,1,2,3,4,6,7 replica of n3
    open: 3 [100-<-n0]
    readonly 100: 0,4 nil, [nil nil], [nil nil]; 1,2,6,7 -MOVED 100 n4; 3 -CLUSTERDOWN Hash slot not served
    readonly 8000: 0,2,4,6,7 -MOVED 8000 n1; 1 x, [x x], [x x]; 3 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,4,6 -MOVED 16000 n3; 3 -CLUSTERDOWN The cluster is down; 7 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 0,1,2,4,6,7 ok; 3 fail
- version: valkey-9.1
  schedule: random-166 | 2,2,2 | half 16000 2 0 m + insert; failover 4 force; forget 3 7; kill 2 + insert; failover 7 takeover + insert; kill 8
  unsettled: true
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "4"
    acknowledged 112: "4"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 16010: "2"
    acknowledged 16012: 7,8
    epochs: 0,1,3,4,5,6,7 n1<n4<n0
    get 100: 0,1,3,5,6,7 -MOVED 100 n4; 4 x
    get 8000: 0,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0 x; 1,3,4,5,6,7 -MOVED 16000 n0
    keys 100: 3,4 2
    keys 110: 3,4 1
    keys 111: 3,4 1
    keys 112: 3,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 8012: 1,5 1
    keys 16000: 0,6,7 2
    keys 16010: 0,6,7 1
    keys 16012: 0,6,7 1
    link: 3,5,6,7 up
    n0: 0,1,3,4,5,6,7 primary 10923-16383
    n1: 0,1,3,4,5,6,7 primary 5461-10922
    n2: 0,1,3,4,5,6,7 primary fail
    n3: 0,1,3,4,5,6,7 replica of n4
    n4: 0,1,3,4,5,6,7 primary 0-5460
    n5: 0,1,3,4,5,6,7 replica of n1
    n6: 0,1,3,4,5,6,7 replica of n0
    n7: 7 replica of n0
    n8: 0,1,3,4,5,6,7 primary fail
    open: 0,6,7 [16000->-n4]
    readonly 100: 0,1,5,6,7 -MOVED 100 n4; 3,4 x, [x x], [x x]
    readonly 8000: 0,3,4,6,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,6,7 x, [x x], [x x]; 1,3,4,5 -MOVED 16000 n0
    replies: OK
    state: 0,1,3,4,5,6,7 ok
- version: valkey-9.1
  schedule: random-168 | 2,2,2 | partition 0,5 + insert; replicate 5 1 + insert; stop 2; forget 4 3; heal; cont 2
  unsettled: true
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "4"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4,5,6,7,8 n1<n4<n8
    get 100: 0,1,2,3,5,6,7,8 -MOVED 100 n4; 4 x
    get 8000: 0,2,3,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,3,4,5,6,7 -MOVED 16000 n8; 8 x
    keys 100: 0,3,4 2
    keys 111: 0,3,4 1
    keys 8000: 1,5,6 2
    keys 8010: 1,5,6 1
    keys 8011: 1,5,6 1
    keys 16000: 2,7,8 2
    keys 16010: 2,7,8 1
    keys 16011: 2,7,8 1
    link: 0,2,3,5,6,7 up
    n0: 0,1,2,3,4,5,6,7,8 replica of n4
    n1: 0,1,2,3,4,5,6,7,8 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7,8 replica of n8
    n3: 3 replica of n4
    n4: 0,1,2,3,4,5,6,7,8 primary 0-5460
    n5: 0,1,2,3,4,5,6,7,8 replica of n1
    n6: 0,1,2,3,4,5,6,7,8 replica of n1
    n7: 0,1,2,3,4,5,6,7,8 replica of n8
    n8: 0,1,2,3,4,5,6,7,8 primary 10923-16383
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6,7,8 -MOVED 100 n4
    readonly 8000: 0,2,3,4,7,8 -MOVED 8000 n1; 1,5,6 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,6 -MOVED 16000 n8; 2,7,8 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8 ok
- version: redis-7.0
  schedule: random-171 | 2,1,1 | half 16000 2 1 ima; partition 0 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6 n1<n2<n3
    get 100: 0,1,2,4,5,6 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 -ASK 16000 n1, x
    keys 100: 0,3,4 2
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 16000: 1,2,5,6 1
    keys 16010: 2,6 1
    link: 0,4,5,6 up
    n0: 0,1,2,3,4,5,6 replica of n3
    n1: 0,1,2,3,4,5,6 primary 5461-10922
    n2: 0,1,2,3,4,5,6 primary 10923-16383
    n3: 0,1,2,3,4,5,6 primary 0-5460
    n4: 0,1,2,3,4,5,6 replica of n3
    n5: 0,1,2,3,4,5,6 replica of n1
    n6: 0,1,2,3,4,5,6 replica of n2
    open: 1 [16000-<-n2]; 2 [16000->-n1]
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6 -MOVED 100 n3
    readonly 8000: 0,2,3,4,6 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,3,4,5 -MOVED 16000 n2; 1 -MOVED 16000 n2, -MOVED 16000 n2, -TRYAGAIN Multiple keys request during rehashing of slot; 2 -ASK 16000 n1, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 6 nil, [nil x], [nil x]
    replies: OK OK OK
    state: 0,1,2,3,4,5,6 ok
- version: redis-7.0
  schedule: random-172 | 2,2,2 | failover 8; failover 5; failover 7 takeover + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "5"
    acknowledged 16010: "7"
    epochs: 0,1,2,3,4,5,6,7,8 n0<n5<n7
    get 100: 0 x; 1,2,3,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,1,2,3,4,6,7,8 -MOVED 8000 n5; 5 x
    get 16000: 0,1,2,3,4,5,6,8 -MOVED 16000 n7; 7 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 8000: 1,5,6 2
    keys 8010: 1,5,6 1
    keys 16000: 2,7,8 2
    keys 16010: 2,7,8 1
    link: 1,2,3,4,6,8 up
    n0: 0,1,2,3,4,5,6,7,8 primary 0-5460
    n1: 0,1,2,3,4,5,6,7,8 replica of n5
    n2: 0,1,2,3,4,5,6,7,8 replica of n7
    n3: 0,1,2,3,4,5,6,7,8 replica of n0
    n4: 0,1,2,3,4,5,6,7,8 replica of n0
    n5: 0,1,2,3,4,5,6,7,8 primary 5461-10922
    n6: 0,1,2,3,4,5,6,7,8 replica of n5
    n7: 0,1,2,3,4,5,6,7,8 primary 10923-16383
    n8: 0,1,2,3,4,5,6,7,8 replica of n7
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6,7,8 -MOVED 100 n0
    readonly 8000: 0,2,3,4,7,8 -MOVED 8000 n5; 1,5,6 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,6 -MOVED 16000 n7; 2,7,8 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8 ok
- version: redis-7.0
  schedule: random-174 | 2,2,2 | half 8000 1 0 m; restart 6; kill 4
  outcome:
    epochs: 0,1,2,3,5,6,7,8 n0<n1<n2
    get 100: 0 x; 1,2,3,5,6,7,8 -MOVED 100 n0
    get 8000: 0,2,3,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,5,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 8000: 1,5,6 2
    keys 16000: 2,7,8 2
    link: 3,5,6,7,8 up
    n0: 0,1,2,3,5,6,7,8 primary 0-5460
    n1: 0,1,2,3,5,6,7,8 primary 5461-10922
    n2: 0,1,2,3,5,6,7,8 primary 10923-16383
    n3: 0,1,2,3,5,6,7,8 replica of n0
    n4: 0,1,2,3,5,6,7,8 replica of n0 fail
    n5: 0,1,2,3,5,6,7,8 replica of n1
    n6: 0,1,2,3,5,6,7,8 replica of n1
    n7: 0,1,2,3,5,6,7,8 replica of n2
    n8: 0,1,2,3,5,6,7,8 replica of n2
    open: 1 [8000->-n0]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,5,6,7,8 -MOVED 100 n0
    readonly 8000: 0,2,3,7,8 -MOVED 8000 n1; 1,5,6 x, [x x], [x x]
    readonly 16000: 0,1,3,5,6 -MOVED 16000 n2; 2,7,8 x, [x x], [x x]
    replies: OK
    state: 0,1,2,3,5,6,7,8 ok
- version: redis-8.8
  schedule: random-171 | 2,2,2 | failover 8 takeover; partition 8 + insert; failover 5
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "8"
    epochs: 0,1,2,3,4,5,6,7 n0<n7<n5; 8 n0<n1<n8
    get 100: 0 x; 1,2,3,4,5,6,7 -MOVED 100 n0; 8 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,3,4,6,7 -MOVED 8000 n5; 5 x; 8 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,3,4,5,6 -MOVED 16000 n7; 7 x; 8 -CLUSTERDOWN The cluster is down
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 8000: 1,5,6 2
    keys 8010: 1,5,6 1
    keys 16000: 2,7,8 2
    keys 16010: 8 1
    link: 1,2,3,4,6 up
    n0: 0,1,2,3,4,5,6,7 primary 0-5460; 8 primary 0-5460 fail?
    n1: 0,1,2,3,4,5,6,7 replica of n5; 8 primary 5461-10922 fail?
    n2: 0,1,2,3,4,5,6,7 replica of n7; 8 replica of n8 fail?
    n3: 0,1,2,3,4,5,6,7 replica of n0; 8 replica of n0 fail?
    n4: 0,1,2,3,4,5,6,7 replica of n0; 8 replica of n0 fail?
    n5: 0,1,2,3,4,5,6,7 primary 5461-10922; 8 replica of n1 fail?
    n6: 0,1,2,3,4,5,6,7 replica of n1; 8 replica of n1 fail?
    n7: 0,1,2,3,4,5,6,7 primary 10923-16383; 8 replica of n8 fail?
    n8: 0,1,2,3,4,5,6,7 primary fail; 8 primary 10923-16383
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6,7 -MOVED 100 n0; 8 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,2,3,4,6,7 -MOVED 8000 n5; 1,5 x, [x x], [x x]; 8 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,3,4,5,6 -MOVED 16000 n7; 2,7 x, [x x], [x x]; 8 -CLUSTERDOWN The cluster is down
    state: 0,1,2,3,4,5,6,7 ok; 8 fail
- version: redis-8.8
  schedule: random-174 | 2,1,1 | kill 2; partition 0 + insert; half 8000 1 4 im + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "4"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "6"
    acknowledged 16011: "6"
    epochs: 0 n0<n1<n6; 1,3,4,5,6 n1<n6<n4
    get 100: 0 -CLUSTERDOWN The cluster is down; 1,3,5,6 -MOVED 100 n4; 4 x
    get 8000: 0 -CLUSTERDOWN The cluster is down; 1 x; 3,4,5,6 -MOVED 8000 n1
    get 16000: 0 -CLUSTERDOWN The cluster is down; 1,3,4,5 -MOVED 16000 n6; 6 x
    keys 100: 0,4 2
    keys 110: 0 1
    keys 111: 4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 3,6 2
    keys 16010: 3,6 1
    keys 16011: 3,6 1
    link: 3,5 up
    n0: 0 primary 0-5460; 1,3,4,5,6 primary fail
    n1: 0 primary 5461-10922 fail?; 1,3,4,5,6 primary 5461-10922
    n2: 0,1,3,4,5,6 primary fail
    n3: 0 replica of n0 fail?; 1,3,4,5,6 replica of n6
    n4: 0 replica of n0 fail?; 1,3,4,5,6 primary 0-5460
    n5: 0 replica of n1 fail?; 1,3,4,5,6 replica of n1
    n6: 0 primary 10923-16383 fail?; 1,3,4,5,6 primary 10923-16383
    open: 1 [8000->-n4]; 4 [8000-<-n1]
    readonly 100: 0 -CLUSTERDOWN The cluster is down; 1,3,5,6 -MOVED 100 n4; 4 x, [x x], [x x]
    readonly 8000: 0 -CLUSTERDOWN The cluster is down; 1,5 x, [x x], [x x]; 3,6 -MOVED 8000 n1; 4 -MOVED 8000 n1, -MOVED 8000 n1, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 16000: 0 -CLUSTERDOWN The cluster is down; 1,4,5 -MOVED 16000 n6; 3,6 x, [x x], [x x]
    replies: OK OK
    state: 0 fail; 1,3,4,5,6 ok
- version: redis-7.0
  schedule: random-170 | 1,1,1 | forget 1,2,3,4,5 0; partition 0,3 + insert; failover 3 + insert; restart 1; heal
  outcome:
    acknowledged 110: "0"
    epochs: 0,1,3 n0<n1<n2; 2,4,5 n1<n2
    get 100: 0 x; 1,3 -MOVED 100 n0; 2,4,5 -CLUSTERDOWN Hash slot not served
    get 8000: 0,3 -MOVED 8000 n1; 1 nil; 2,4,5 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,3 -MOVED 16000 n2; 2,4,5 -CLUSTERDOWN The cluster is down
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 16000: 2,5 2
    link: 3,4,5 up
    n0: 0,1,3 primary 0-5460
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,3 replica of n0; 2,4,5 replica of -
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    readonly 100: 0,3 x, [x x], [x x]; 1 -MOVED 100 n0; 2,4,5 -CLUSTERDOWN Hash slot not served
    readonly 8000: 0,3 -MOVED 8000 n1; 1 nil, [nil nil], [nil nil]; 2,4,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,3 -MOVED 16000 n2; 2,4,5 -CLUSTERDOWN The cluster is down
    state: 0,1,3 ok; 2,4,5 fail
- version: redis-7.0
  schedule: random-173 | 2,2,2 | half 16000 2 1 imabt; half 16000 1 2 imabts; partition 3,5,6 + insert; stop 4; kill 6 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,5,7,8 n0<n1<n2
    get 100: 0 x; 1,2,7,8 -MOVED 100 n0; 3,5 -CLUSTERDOWN The cluster is down
    get 8000: 0,2,7,8 -MOVED 8000 n1; 1 x; 3,5 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,7,8 -MOVED 16000 n2; 2 x; 3,5 -CLUSTERDOWN The cluster is down
    keys 100: 0,3 2
    keys 110: 0 1
    keys 111: 0 1
    keys 8000: 1,5,8 2
    keys 8010: 1,8 1
    keys 8011: 1,8 1
    keys 16000: 2,7 2
    keys 16010: 2,7 1
    keys 16011: 2,7 1
    link: 3,5,7,8 up
    n0: 0,1,2,7,8 primary 0-5460; 3,5 primary 0-5460 fail?
    n1: 0,1,2,7,8 primary 5461-10922; 3,5 primary 5461-10922 fail?
    n2: 0,1,2,7,8 primary 10923-16383; 3,5 primary 10923-16383 fail?
    n3: 0,1,2,7,8 replica of n0 fail; 3,5 replica of n0
    n4: 0,1,2,7,8 replica of n0 fail; 3,5 replica of n0 fail?
    n5: 0,1,2,7,8 replica of n1 fail; 3,5 replica of n1
    n6: 0,1,2,7,8 replica of n1 fail; 3,5 replica of n1 fail?
    n7: 0,1,2,7,8 replica of n2; 3,5 replica of n2 fail?
    n8: 0,1,2,7,8 replica of n1; 3,5 replica of n2 fail?
    open: 2 [16000->-n1]
    readonly 100: 0 x, [x x], [x x]; 1,2,7,8 -MOVED 100 n0; 3,5 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,2,7 -MOVED 8000 n1; 1,8 x, [x x], [x x]; 3,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,8 -MOVED 16000 n2; 2,7 x, [x x], [x x]; 3,5 -CLUSTERDOWN The cluster is down
    replies: OK OK OK OK OK OK OK OK OK OK OK
    state: 0,1,2,7,8 ok; 3,5 fail
- version: valkey-9.1
  schedule: random-171 | 1,1,1,1 | partition 2,4 + insert; replicate 5 1; failover 4 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    epochs: 0,1,2,3,4,5,6,7 n0<n1<n3<n6
    get 100: 0 x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,5,6,7 -MOVED 16000 n3; 3 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    link: 2,4,5,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-4095
    n1: 0,1,2,3,4,5,6,7 primary 4096-8191
    n2: 0,1,2,3,4,5,6,7 replica of n6
    n3: 0,1,2,3,4,5,6,7 primary 12288-16383
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 replica of n1
    n6: 0,1,2,3,4,5,6,7 primary 8192-12287
    n7: 0,1,2,3,4,5,6,7 replica of n3
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6,7 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,2,4,5,6 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7 ok
- version: redis-8.8
  schedule: random-170 | 1,1,1 | half 16000 2 1 i; failover 5; partition 2,3 + insert; half 100 0 1 m; failover 2
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "5"
    epochs: 0,1,2,3,4,5 n0<n1<n5
    get 100: 0 x; 1,4,5 -MOVED 100 n0; 2,3 -CLUSTERDOWN The cluster is down
    get 8000: 0,4,5 -MOVED 8000 n1; 1 x; 2,3 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,4 -MOVED 16000 n5; 2,3 -CLUSTERDOWN The cluster is down; 5 x
    keys 100: 0,3 2
    keys 110: 0 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 5 1
    link: 2,3,4 up
    n0: 0,1,4,5 primary 0-5460; 2,3 primary 0-5460 fail?
    n1: 0,1,4,5 primary 5461-10922; 2,3 primary 5461-10922 fail?
    n2: 0,1,4,5 replica of n5 fail; 2,3 replica of n5
    n3: 0,1,4,5 replica of n0 fail; 2,3 replica of n0
    n4: 0,1,4,5 replica of n1; 2,3 replica of n1 fail?
    n5: 0,1,4,5 primary 10923-16383; 2,3 primary 10923-16383 fail?
    open: 0 [100->-n1]; 1 [16000-<-n2]
    readonly 100: 0 x, [x x], [x x]; 1,4,5 -MOVED 100 n0; 2,3 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]; 2,3 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,4 -MOVED 16000 n5; 1 -MOVED 16000 n5, -MOVED 16000 n5, -TRYAGAIN Multiple keys request during rehashing of slot; 2,3 -CLUSTERDOWN The cluster is down; 5 x, [x x], [x x]
    replies: OK OK
    state: 0,1,4,5 ok; 2,3 fail
- version: redis-8.8
  schedule: random-172 | 1,1,1 | half 100 0 2 m; add 6 1; kill 2; kill 1; replicate 6 4 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "4"
    acknowledged 16010: "5"
    epochs: 0,3,4,5,6 n0<n5<n4
    get 100: 0 x; 3,4,5,6 -MOVED 100 n0
    get 8000: 0,3,5,6 -MOVED 8000 n4; 4 x
    get 16000: 0,3,4,6 -MOVED 16000 n5; 5 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 4,6 2
    keys 8010: 4,6 1
    keys 16000: 5 2
    keys 16010: 5 1
    link: 3,6 up
    n0: 0,3,4,5,6 primary 0-5460
    n1: 0,3,4,5,6 primary fail
    n2: 0,3,4,5,6 primary fail
    n3: 0,3,4,5,6 replica of n0
    n4: 0,3,4,5,6 primary 5461-10922
    n5: 0,3,4,5,6 primary 10923-16383
    n6: 0,3,4,5,6 replica of n4
    open: 0 [100->-n2]
    readonly 100: 0,3 x, [x x], [x x]; 4,5,6 -MOVED 100 n0
    readonly 8000: 0,3,5 -MOVED 8000 n4; 4,6 x, [x x], [x x]
    readonly 16000: 0,3,4,6 -MOVED 16000 n5; 5 x, [x x], [x x]
    replies: OK
    state: 0,3,4,5,6 ok
- version: valkey-9.1
  schedule: random-174 | 2,1,1 | partition 0 + insert; stop 6 + insert; heal; replicate 4 2 + insert; half 100 3 2 imabts; stop 1
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "3"
    acknowledged 112: "3"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    acknowledged 16012: "2"
    epochs: 0,2,3,4,5 n2<n3<n5
    get 100: 0,2,4,5 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4 -MOVED 8000 n5; 5 x
    get 16000: 0,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 3 2
    keys 111: 3 1
    keys 112: 3 1
    keys 8000: 5 2
    keys 8010: 5 1
    keys 8011: 5 1
    keys 8012: 5 1
    keys 16000: 0,2,4 2
    keys 16010: 0,2,4 1
    keys 16011: 0,2,4 1
    keys 16012: 0,2,4 1
    link: 0,4 up
    n0: 0,2,3,4,5 replica of n2
    n1: 0,2,3,4,5 primary fail
    n2: 0,2,3,4,5 primary 10923-16383
    n3: 0,2,3,4,5 primary 0-5460
    n4: 0,2,3,4,5 replica of n2
    n5: 0,2,3,4,5 primary 5461-10922
    n6: 0,2,3,4,5 replica of n2 fail
    open: 0,4 [100-<-n3]
    readonly 100: 0,4 -MOVED 100 n3, -MOVED 100 n3, -TRYAGAIN Multiple keys request during rehashing of slot; 2,5 -MOVED 100 n3; 3 x, [x x], [x x]
    readonly 8000: 0,2,3,4 -MOVED 8000 n5; 5 x, [x x], [x x]
    readonly 16000: 0,2,4 x, [x x], [x x]; 3,5 -MOVED 16000 n2
    replies: -NOREPLICAS
    state: 0,2,3,4,5 ok
- version: valkey-9.1
  schedule: random-172 | 1,1,1 | replicate 5 1; kill 2 + insert; failover 5 takeover + insert; add 6 0; start 2
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    epochs: 0,1,2,3,4,5,6 n0<n2<n5
    get 100: 0 x; 1,2,3,4,5,6 -MOVED 100 n0
    get 8000: 0,1,2,3,4,6 -MOVED 8000 n5; 5 x
    get 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 nil
    keys 100: 0,3,6 2
    keys 110: 0,3,6 1
    keys 8000: 1,4,5 2
    keys 8010: 1,4,5 1
    link: 1,3,4,6 up
    n0: 0,1,2,3,4,5,6 primary 0-5460
    n1: 0,1,2,3,4,5,6 replica of n5
    n2: 0,1,2,3,4,5,6 primary 10923-16383
    n3: 0,1,2,3,4,5,6 replica of n0
    n4: 0,1,2,3,4,5,6 replica of n5
    n5: 0,1,2,3,4,5,6 primary 5461-10922
    n6: 0,1,2,3,4,5,6 replica of n0
    readonly 100: 0,3,6 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,6 -MOVED 8000 n5; 1,4,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 nil, [nil nil], [nil nil]
    state: 0,1,2,3,4,5,6 ok
- version: redis-8.8
  schedule: random-173 | 2,1,1 | partition 0,2 + insert; kill 2; heal; kill 1; add 7 6 + insert; half 100 0 6 m + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "5"
    acknowledged 8012: "5"
    acknowledged 16010: "2"
    acknowledged 16011: "6"
    acknowledged 16012: "6"
    epochs: 0,3,4,5,6,7 n0<n6<n5
    get 100: 0 x; 3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,3,4,6,7 -MOVED 8000 n5; 5 x
    get 16000: 0,3,4,5,7 -MOVED 16000 n6; 6 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 112: 0,3 1
    keys 8000: 4,5 2
    keys 8010: 4,5 1
    keys 8011: 4,5 1
    keys 8012: 4,5 1
    keys 16000: 6,7 2
    keys 16011: 6,7 1
    keys 16012: 6,7 1
    link: 3,4,7 up
    n0: 0,3,4,5,6,7 primary 0-5460
    n1: 0,3,4,5,6,7 primary fail
    n2: 0,3,4,5,6,7 primary fail
    n3: 0,3,4,5,6,7 replica of n0
    n4: 0,3,4,5,6,7 replica of n5
    n5: 0,3,4,5,6,7 primary 5461-10922
    n6: 0,3,4,5,6,7 primary 10923-16383
    n7: 0,3,4,5,6,7 replica of n6
    open: 0 [100->-n6]
    readonly 100: 0,3 x, [x x], [x x]; 4,5,6,7 -MOVED 100 n0
    readonly 8000: 0,3,6,7 -MOVED 8000 n5; 4,5 x, [x x], [x x]
    readonly 16000: 0,3,4,5 -MOVED 16000 n6; 6,7 x, [x x], [x x]
    replies: OK
    state: 0,3,4,5,6,7 ok
- version: valkey-9.1
  schedule: random-170 | 1,1,1 | add 6 1 + insert; forget 0,2,3,4,5,6 1; partition 3,4,6 + insert; heal; stop 1; failover 6 force
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    epochs: 0,2,3,5 n0<n2; 4,6 n0<n1<n2
    get 100: 0,2,3,5 -CLUSTERDOWN The cluster is down; 4,6 -MOVED 100 n0
    get 8000: 0,2,3,5 -CLUSTERDOWN Hash slot not served; 4,6 -MOVED 8000 n1
    get 16000: 0,2,3,5 -CLUSTERDOWN The cluster is down; 4,6 -MOVED 16000 n2
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 4,6 2
    keys 8010: 4,6 1
    keys 8011: 4,6 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 3,4,5,6 up
    n0: 0,2,3,4,5,6 primary 0-5460
    n1: 4,6 primary 5461-10922 fail?
    n2: 0,2,3,4,5,6 primary 10923-16383
    n3: 0,2,3,4,5,6 replica of n0
    n4: 0,2,3,5 replica of -; 4,6 replica of n1
    n5: 0,2,3,4,5,6 replica of n2
    n6: 0,2,3,5 replica of -; 4,6 replica of n1
    readonly 100: 0,2,3,5 -CLUSTERDOWN The cluster is down; 4,6 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -CLUSTERDOWN Hash slot not served; 4,6 x, [x x], [x x]
    readonly 16000: 0,2,3,5 -CLUSTERDOWN The cluster is down; 4,6 -MOVED 16000 n2
    state: 0,2,3,5 fail; 4,6 ok
- version: valkey-9.1
  schedule: random-173 | 1,1,1,1 | failover 7 takeover; replicate 6 2; restart 6; forget 0,2,3,4,5,6,7 1; partition 1,5,7 + insert; heal
  unsettled: true
  outcome:
    acknowledged 8010: "1"
    epochs: 0,2,3,4,6,7 n0<n2<n3; 1,5 n0<n1<n2<n3
    get 100: 0,2,3,4,6,7 -CLUSTERDOWN The cluster is down; 1,5 -MOVED 100 n0
    get 8000: 0,2,3,4,6,7 -CLUSTERDOWN Hash slot not served; 1 x; 5 -MOVED 8000 n1
    get 16000: 0,2,3,4,6,7 -CLUSTERDOWN The cluster is down; 1,5 -MOVED 16000 n3
    keys 100: 0,4 2
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 16000: 3,7 2
    link: 4,5,6,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-4095
    n1: 1,5 primary 4096-8191; 3 primary
    n2: 0,1,2,3,4,5,6,7 primary 8192-12287
    n3: 0,1,2,3,4,5,6,7 primary 12288-16383
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,2,3,4,6,7 replica of -; 1,5 replica of n1
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,3,4,5,6,7 replica of n3
    readonly 100: 0,2,3,4,6,7 -CLUSTERDOWN The cluster is down; 1,5 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6,7 -CLUSTERDOWN Hash slot not served; 1,5 x, [x x], [x x]
    readonly 16000: 0,2,3,4,6,7 -CLUSTERDOWN The cluster is down; 1,5 -MOVED 16000 n3
    state: 0,2,3,4,6,7 fail; 1,5 ok
- version: redis-7.0
  schedule: random-175 | 2,2,2 | half 100 0 1 ima; failover 8; partition 4,8 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "8"
    epochs: 0,1,2,3,5,6,7 n0<n1<n2; 4,8 n0<n1<n8
    get 100: 0 -ASK 100 n1, x; 1,2,3,5,6,7 -MOVED 100 n0; 4,8 -CLUSTERDOWN The cluster is down
    get 8000: 0,2,3,5,6,7 -MOVED 8000 n1; 1 x; 4,8 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,3,5,6,7 -MOVED 16000 n2; 2 x; 4,8 -CLUSTERDOWN The cluster is down
    keys 100: 0,1,3,4,5,6 1
    keys 110: 0,3 1
    keys 8000: 1,5,6 2
    keys 8010: 1,5,6 1
    keys 16000: 2,7,8 2
    keys 16010: 8 1
    link: 3,4,5,6,7 up
    n0: 0,1,2,3,5,6,7 primary 0-5460; 4,8 primary 0-5460 fail?
    n1: 0,1,2,3,5,6,7 primary 5461-10922; 4,8 primary 5461-10922 fail?
    n2: 0,1,2,3,5,6,7 primary 10923-16383; 4,8 replica of n8 fail?
    n3: 0,1,2,3,5,6,7 replica of n0; 4,8 replica of n0 fail?
    n4: 0,1,2,3,5,6,7 replica of n0 fail; 4,8 replica of n0
    n5: 0,1,2,3,5,6,7 replica of n1; 4,8 replica of n1 fail?
    n6: 0,1,2,3,5,6,7 replica of n1; 4,8 replica of n1 fail?
    n7: 0,1,2,3,5,6,7 replica of n2; 4,8 replica of n8 fail?
    n8: 0,1,2,3,5,6,7 primary fail; 4,8 primary 10923-16383
    open: 0 [100->-n1]; 1 [100-<-n0]
    readonly 100: 0 -ASK 100 n1, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 1 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot; 2,5,6,7 -MOVED 100 n0; 3 nil, [nil x], [nil x]; 4,8 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,2,3,7 -MOVED 8000 n1; 1,5,6 x, [x x], [x x]; 4,8 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,3,5,6 -MOVED 16000 n2; 2,7 x, [x x], [x x]; 4,8 -CLUSTERDOWN The cluster is down
    replies: OK OK OK
    state: 0,1,2,3,5,6,7 ok; 4,8 fail
- version: redis-7.0
  schedule: random-178 | 1,1,1 | failover 5; failover 2 force; kill 4 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,5 n0<n1<n2
    get 100: 0 x; 1,2,3,5 -MOVED 100 n0
    get 8000: 0,2,3,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 1 2
    keys 8010: 1 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 3,5 up
    n0: 0,1,2,3,5 primary 0-5460
    n1: 0,1,2,3,5 primary 5461-10922
    n2: 0,1,2,3,5 primary 10923-16383
    n3: 0,1,2,3,5 replica of n0
    n4: 0,1,2,3,5 replica of n1 fail
    n5: 0,1,2,3,5 replica of n2
    readonly 100: 0,3 x, [x x], [x x]; 1,2,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1 x, [x x], [x x]
    readonly 16000: 0,1,3 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    state: 0,1,2,3,5 ok
- version: redis-7.0
  schedule: random-177 | 2,2,2 | partition 1,2 + insert; restart 5 + insert; kill 7
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6,8 n0<n1<n2
    get 100: 0,1,2,3,4,5,6,8 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,3,4,5,6,8 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,3,4,5,6,8 -CLUSTERDOWN The cluster is down
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 8000: 1,6 2
    keys 8010: 1 1
    keys 16000: 2,8 2
    keys 16010: 2 1
    link: 3,4,6,8 up; 5 down
    n0: 0,3,4,5,6,8 primary 0-5460; 1,2 primary 0-5460 fail
    n1: 0,3,4,5,6,8 primary 5461-10922 fail?; 1,2 primary 5461-10922
    n2: 0,3,4,5,6,8 primary 10923-16383 fail?; 1,2 primary 10923-16383
    n3: 0,3,4,5,6,8 replica of n0; 1,2 replica of n0 fail
    n4: 0,3,4,5,6,8 replica of n0; 1,2 replica of n0 fail
    n5: 0,3,4,5,6,8 replica of n1; 1,2 replica of n1 fail
    n6: 0,3,4,5,6,8 replica of n1; 1,2 replica of n1 fail
    n7: 0,3,4,5,6,8 replica of n2 fail?; 1,2 replica of n2 fail
    n8: 0,3,4,5,6,8 replica of n2; 1,2 replica of n2 fail
    readonly 100: 0,1,2,3,4,5,6,8 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,2,3,4,5,6,8 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,3,4,5,6,8 -CLUSTERDOWN The cluster is down
    state: 0,1,2,3,4,5,6,8 fail
- version: redis-8.8
  schedule: random-175 | 1,1,1,1 | kill 5; kill 1 + insert; kill 0
  outcome:
    acknowledged 110: "0"
    acknowledged 16010: "3"
    epochs: 2,3,4,6,7 n0<n1<n2<n3
    get 100: 2,3,4,6,7 -CLUSTERDOWN The cluster is down
    get 8000: 2,3,4,6,7 -CLUSTERDOWN The cluster is down
    get 16000: 2,3,4,6,7 -CLUSTERDOWN The cluster is down
    keys 100: 4 2
    keys 110: 4 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    link: 4 down; 6,7 up
    n0: 2,3,4,6,7 primary 0-4095 fail?
    n1: 2,3,4,6,7 primary 4096-8191 fail
    n2: 2,3,4,6,7 primary 8192-12287
    n3: 2,3,4,6,7 primary 12288-16383
    n4: 2,3,4,6,7 replica of n0
    n5: 2,3,4,6,7 replica of n1 fail
    n6: 2,3,4,6,7 replica of n2
    n7: 2,3,4,6,7 replica of n3
    readonly 100: 2,3,4,6,7 -CLUSTERDOWN The cluster is down
    readonly 8000: 2,3,4,6,7 -CLUSTERDOWN The cluster is down
    readonly 16000: 2,3,4,6,7 -CLUSTERDOWN The cluster is down
    state: 2,3,4,6,7 fail
- version: redis-8.8
  schedule: random-178 | 1,1,1,1 | kill 0; stop 3; kill 1 + insert
  outcome:
    acknowledged 110: "4"
    acknowledged 16010: "7"
    epochs: 2,4,5,6,7 n2<n4<n7<n5
    get 100: 2,5,6,7 -MOVED 100 n4; 4 x
    get 8000: 2,4,6,7 -MOVED 8000 n5; 5 x
    get 16000: 2,4,5,6 -MOVED 16000 n7; 7 x
    keys 100: 4 2
    keys 110: 4 1
    keys 8000: 5 2
    keys 16000: 7 2
    keys 16010: 7 1
    link: 6 up
    n0: 2,4,5,6,7 primary fail
    n1: 2,4,5,6,7 primary fail
    n2: 2,4,5,6,7 primary 8192-12287
    n3: 2,4,5,6,7 primary fail
    n4: 2,4,5,6,7 primary 0-4095
    n5: 2,4,5,6,7 primary 4096-8191
    n6: 2,4,5,6,7 replica of n2
    n7: 2,4,5,6,7 primary 12288-16383
    readonly 100: 2,5,6,7 -MOVED 100 n4; 4 x, [x x], [x x]
    readonly 8000: 2,4,6,7 -MOVED 8000 n5; 5 x, [x x], [x x]
    readonly 16000: 2,4,5,6 -MOVED 16000 n7; 7 x, [x x], [x x]
    state: 2,4,5,6,7 ok
- version: valkey-9.1
  schedule: random-176 | 1,1,1 | half 100 0 2 imabt; kill 5 + insert; partition 1,4 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4 n0<n1<n2
    get 100: 0,1,2,3,4 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,3,4 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,3,4 -CLUSTERDOWN The cluster is down
    keys 100: 2 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 2 2
    keys 16010: 2 1
    keys 16011: 2 1
    link: 3,4 up
    n0: 0,2,3 primary 0-99 101-5460; 1,4 primary 0-99 101-5460 fail?
    n1: 0,2,3 primary 5461-10922 fail; 1,4 primary 5461-10922
    n2: 0,2,3 primary 100 10923-16383; 1,4 primary 100 10923-16383 fail?
    n3: 0,2,3 replica of n0; 1,4 replica of n0 fail?
    n4: 0,2,3 replica of n1 fail; 1,4 replica of n1
    n5: 0,1,2,3,4 replica of n2 fail
    readonly 100: 0,1,2,3,4 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,2,3,4 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,3,4 -CLUSTERDOWN The cluster is down
    replies: OK OK OK OK OK
    state: 0,1,2,3,4 fail
- version: redis-8.8
  schedule: random-176 | 2,1,1 | forget 6 1; stop 6; failover 5 takeover; half 16000 2 0 i
  outcome:
    epochs: 0,1,2,3,4,5 n0<n2<n5
    get 100: 0 x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,1,2,3,4 -MOVED 8000 n5; 5 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 8000: 1,5 2
    keys 16000: 2,4 2
    link: 1,3,4 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 1 replica of n5
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n2
    n5: 0,1,2,3,4,5 primary 5461-10922
    n6: 0,1,2,3,4,5 replica of n2 fail
    open: 0 [16000-<-n2]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,4 -MOVED 8000 n5; 1,5 x, [x x], [x x]
    readonly 16000: 0 -MOVED 16000 n2, -MOVED 16000 n2, -TRYAGAIN Multiple keys request during rehashing of slot; 1,3,5 -MOVED 16000 n2; 2,4 x, [x x], [x x]
    replies: OK
    state: 0,1,2,3,4,5 ok
- version: redis-7.0
  schedule: random-179 | 1,1,1,1 | stop 5; partition 0,1 + insert; kill 0 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "3"
    epochs: 1,2,3,4,6,7 n1<n2<n3<n4
    get 100: 1,2,3,6,7 -MOVED 100 n4; 4 x
    get 8000: 1 x; 2,3,4,6,7 -MOVED 8000 n1
    get 16000: 1,2,4,6,7 -MOVED 16000 n3; 3 x
    keys 100: 4 2
    keys 8000: 1 2
    keys 8010: 1 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    link: 6,7 up
    n0: 1,2,3,4,6,7 primary fail
    n1: 1,2,3,4,6,7 primary 4096-8191
    n2: 1,2,3,4,6,7 primary 8192-12287
    n3: 1,2,3,4,6,7 primary 12288-16383
    n4: 1,2,3,4,6,7 primary 0-4095
    n5: 1,2,3,4,6,7 replica of n1 fail
    n6: 1,2,3,4,6,7 replica of n2
    n7: 1,2,3,4,6,7 replica of n3
    readonly 100: 1,2,3,6,7 -MOVED 100 n4; 4 x, [x x], [x x]
    readonly 8000: 1 x, [x x], [x x]; 2,3,4,6,7 -MOVED 8000 n1
    readonly 16000: 1,2,4,6 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    state: 1,2,3,4,6,7 ok
- version: valkey-9.1
  schedule: random-179 | 2,1,1 | half 8000 1 2 i; kill 4 + insert; restart 3; kill 6 + insert; partition 1,2,3 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    acknowledged 16012: "2"
    epochs: 0,5 n0<n1<n2; 1,2,3 n1<n2<n3
    get 100: 0,5 -CLUSTERDOWN The cluster is down; 1,2 -MOVED 100 n3; 3 x
    get 8000: 0,5 -CLUSTERDOWN The cluster is down; 1 x; 2,3 -MOVED 8000 n1
    get 16000: 0,5 -CLUSTERDOWN The cluster is down; 1,3 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 112: 0 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 8012: 1 1
    keys 16000: 2 2
    keys 16010: 2 1
    keys 16011: 2 1
    keys 16012: 2 1
    link: 5 up
    n0: 0,5 primary 0-5460; 1,2,3 primary fail
    n1: 0,5 primary 5461-10922 fail?; 1,2,3 primary 5461-10922
    n2: 0,5 primary 10923-16383 fail?; 1,2,3 primary 10923-16383
    n3: 0,5 replica of n0 fail?; 1,2,3 primary 0-5460
    n4: 0,1,2,3,5 replica of n0 fail
    n5: 0,5 replica of n1; 1,2,3 replica of n1 fail
    n6: 0,1,2,3,5 replica of n2 fail
    open: 2 [8000-<-n1]
    readonly 100: 0,5 -CLUSTERDOWN The cluster is down; 1,2 -MOVED 100 n3; 3 x, [x x], [x x]
    readonly 8000: 0,5 -CLUSTERDOWN The cluster is down; 1 x, [x x], [x x]; 2 -MOVED 8000 n1, -MOVED 8000 n1, -TRYAGAIN Multiple keys request during rehashing of slot; 3 -MOVED 8000 n1
    readonly 16000: 0,5 -CLUSTERDOWN The cluster is down; 1,3 -MOVED 16000 n2; 2 x, [x x], [x x]
    replies: OK
    state: 0,5 fail; 1,2,3 ok
- version: redis-8.8
  schedule: random-179 | 1,1,1,1 | stop 0; failover 6 takeover + insert; kill 1; stop 5
  outcome:
    acknowledged 110: "4"
    acknowledged 8010: "1"
    acknowledged 16010: "3"
    epochs: 2,3,4,6,7 n3<n4<n6<n5
    get 100: 2,3,4,6,7 -CLUSTERDOWN The cluster is down
    get 8000: 2,3,4,6,7 -CLUSTERDOWN The cluster is down
    get 16000: 2,3,4,6,7 -CLUSTERDOWN The cluster is down
    keys 100: 4 2
    keys 110: 4 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    link: 2,7 up
    n0: 2,3,4,6,7 primary fail
    n1: 2,3,4,6,7 primary fail
    n2: 2,3,4,6,7 replica of n6
    n3: 2,3,4,6,7 primary 12288-16383
    n4: 2,3,4,6,7 primary 0-4095
    n5: 2,3,4,6,7 primary 4096-8191 fail
    n6: 2,3,4,6,7 primary 8192-12287
    n7: 2,3,4,6,7 replica of n3
    readonly 100: 2,3,4,6,7 -CLUSTERDOWN The cluster is down
    readonly 8000: 2,3,4,6,7 -CLUSTERDOWN The cluster is down
    readonly 16000: 2,3,4,6,7 -CLUSTERDOWN The cluster is down
    state: 2,3,4,6,7 fail
- version: valkey-9.1
  schedule: random-175 | 1,1,1,1 | half 16000 3 0 imabt; kill 5 + insert; failover 7 force; failover 6 force
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "3"
    epochs: 0,1,2,3,4,6,7 n1<n0<n7<n6
    get 100: 0 x; 1,2,3,4,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0 x; 1,2,3,4,6,7 -MOVED 16000 n0
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 1 2
    keys 8010: 1 1
    keys 16000: 0,4 2
    keys 16010: 3,7 1
    link: 2,3,4 up
    n0: 0,1,2,3,4,6,7 primary 0-4095 16000
    n1: 0,1,2,3,4,6,7 primary 4096-8191
    n2: 0,1,2,3,4,6,7 replica of n6
    n3: 0,1,2,3,4,6,7 replica of n7
    n4: 0,1,2,3,4,6,7 replica of n0
    n5: 0,1,2,3,4,6,7 replica of n1 fail
    n6: 0,1,2,3,4,6,7 primary 8192-12287
    n7: 0,1,2,3,4,6,7 primary 12288-15999 16001-16383
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,6,7 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6,7 -MOVED 8000 n1; 1 x, [x x], [x x]
    readonly 16000: 0,4 x, [x x], [x x]; 1,2,3,6,7 -MOVED 16000 n0
    replies: OK OK OK OK OK
    state: 0,1,2,3,4,6,7 ok
- version: redis-7.0
  schedule: random-176 | 1,1,1 | half 100 0 2 ima + insert; partition 3,4 + insert; heal; partition 0,1 + insert; heal; half 8000 1 0 i + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 113: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 8013: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    acknowledged 16012: "2"
    acknowledged 16013: "2"
    epochs: 0,1,2,3,4,5 n0<n1<n2
    get 100: 0 -ASK 100 n2, x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,2,3,5 1
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 112: 0,3 1
    keys 113: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 8012: 1,4 1
    keys 8013: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    keys 16012: 2,5 1
    keys 16013: 2,5 1
    link: 3,4,5 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    open: 0 [100->-n2] [8000-<-n1]; 2 [100-<-n0]
    readonly 100: 0 -ASK 100 n2, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 1,4,5 -MOVED 100 n0; 2 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot; 3 nil, [nil x], [nil x]
    readonly 8000: 0 -MOVED 8000 n1, -MOVED 8000 n1, -TRYAGAIN Multiple keys request during rehashing of slot; 1,4 x, [x x], [x x]; 2,3,5 -MOVED 8000 n1
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK OK
    state: 0,1,2,3,4,5 ok
- version: redis-8.8
  schedule: random-177 | 1,1,1 | stop 1 + insert; forget 0,2,3,5 4; kill 4; cont 1; failover 3 force + insert; failover 1 force + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 16010: "2"
    epochs: 0,2,3,5 n2<n3; 1 n2<n4<n3
    get 100: 0,2,3,5 -CLUSTERDOWN The cluster is down; 1 -MOVED 100 n3
    get 8000: 0,2,3,5 -CLUSTERDOWN Hash slot not served; 1 -MOVED 8000 n4
    get 16000: 0,2,3,5 -CLUSTERDOWN The cluster is down; 1 -MOVED 16000 n2
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 1 2
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 0,5 up; 1 down
    n0: 0,1,2,3,5 replica of n3
    n1: 0,2,3,5 replica of -; 1 replica of n4
    n2: 0,1,2,3,5 primary 10923-16383
    n3: 0,1,2,3,5 primary 0-5460
    n4: 1 primary 5461-10922 fail?
    n5: 0,1,2,3,5 replica of n2
    readonly 100: 0,2,3,5 -CLUSTERDOWN The cluster is down; 1 -MOVED 100 n3
    readonly 8000: 0,2,3,5 -CLUSTERDOWN Hash slot not served; 1 x, [x x], [x x]
    readonly 16000: 0,2,3,5 -CLUSTERDOWN The cluster is down; 1 -MOVED 16000 n2
    state: 0,2,3,5 fail; 1 ok
- version: valkey-9.1
  schedule: random-178 | 1,1,1 | restart 0; forget 0,1,2,3,5 4 + insert; replicate 3 1 + insert; stop 0 + insert; add 6 2 + insert
  unsettled: true
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    acknowledged 16012: "2"
    epochs: 1,2,3,4,5 n0<n1<n2; 6 n1<n2
    get 100: 1,2,3,4,5 -CLUSTERDOWN The cluster is down; 6 -CLUSTERDOWN Hash slot not served
    get 8000: 1,2,3,4,5,6 -CLUSTERDOWN The cluster is down
    get 16000: 1,2,3,4,5,6 -CLUSTERDOWN The cluster is down
    keys 8000: 1,3,4 2
    keys 8010: 1,3,4 1
    keys 8011: 1,3,4 1
    keys 8012: 1,3,4 1
    keys 16000: 2,5,6 2
    keys 16010: 2,5,6 1
    keys 16011: 2,5,6 1
    keys 16012: 2,5,6 1
    link: 3,4,5,6 up
    n0: 1,2,3,4,5 primary 0-5460 fail; 6 primary fail
    n1: 1,2,3,4,5,6 primary 5461-10922
    n2: 1,2,3,4,5,6 primary 10923-16383
    n3: 1,2,3,4,5,6 replica of n1
    n4: 4 replica of n1
    n5: 1,2,3,4,5,6 replica of n2
    n6: 1,2,3,4,5,6 replica of n2
    readonly 100: 1,2,3,4,5 -CLUSTERDOWN The cluster is down; 6 -CLUSTERDOWN Hash slot not served
    readonly 8000: 1,2,3,4,5,6 -CLUSTERDOWN The cluster is down
    readonly 16000: 1,2,3,4,5,6 -CLUSTERDOWN The cluster is down
    state: 1,2,3,4,5,6 fail
- version: valkey-9.1
  schedule: random-177 | 2,1,1 | kill 0; failover 3; failover 4 takeover + insert; start 0; add 7 4; add 8 2
  outcome:
    acknowledged 110: "4"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6,7,8 n1<n2<n4
    get 100: 0,1,2,3,5,6,7,8 -MOVED 100 n4; 4 x
    get 8000: 0,2,3,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4,7 2
    keys 110: 0,3,4,7 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 16000: 2,6,8 2
    keys 16010: 2,6,8 1
    link: 0,3,5,6,7,8 up
    n0: 0,1,2,3,4,5,6,7,8 replica of n4
    n1: 0,1,2,3,4,5,6,7,8 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7,8 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7,8 replica of n4
    n4: 0,1,2,3,4,5,6,7,8 primary 0-5460
    n5: 0,1,2,3,4,5,6,7,8 replica of n1
    n6: 0,1,2,3,4,5,6,7,8 replica of n2
    n7: 0,1,2,3,4,5,6,7,8 replica of n4
    n8: 0,1,2,3,4,5,6,7,8 replica of n2
    readonly 100: 0,3,4,7 x, [x x], [x x]; 1,2,5,6,8 -MOVED 100 n4
    readonly 8000: 0,2,3,4,6,7,8 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,7 -MOVED 16000 n2; 2,6,8 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8 ok
- version: redis-8.8
  schedule: random-184 | 1,1,1,1 | partition 2,3,5 + insert; forget 0,1,3,4,5,6,7 2; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "3"
    epochs: 0,1,3,4,5,7 n0<n1<n7; 2,6 n0<n1<n2<n7
    get 100: 0,1,3,4,5,7 -CLUSTERDOWN The cluster is down; 2,6 -MOVED 100 n0
    get 8000: 0,1,3,4,5,7 -CLUSTERDOWN The cluster is down; 2,6 -MOVED 8000 n1
    get 16000: 0,1,3,4,5,7 -CLUSTERDOWN The cluster is down; 2,6 -MOVED 16000 n7
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 16000: 3,7 2
    link: 3,4,5,6 up
    n0: 0,1,2,3,4,5,6,7 primary 0-4095
    n1: 0,1,2,3,4,5,6,7 primary 4096-8191
    n2: 2,6 primary 8192-12287
    n3: 0,1,2,3,4,5,6,7 replica of n7
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 replica of n1
    n6: 0,1,3,4,5,7 replica of -; 2,6 replica of n2
    n7: 0,1,2,3,4,5,6,7 primary 12288-16383
    readonly 100: 0,1,3,4,5,7 -CLUSTERDOWN The cluster is down; 2,6 -MOVED 100 n0
    readonly 8000: 0,1,3,4,5,7 -CLUSTERDOWN The cluster is down; 2,6 -MOVED 8000 n1
    readonly 16000: 0,1,3,4,5,7 -CLUSTERDOWN The cluster is down; 2,6 -MOVED 16000 n7
    state: 0,1,3,4,5,7 fail; 2,6 ok
- version: valkey-9.1
  schedule: random-180 | 1,1,1 | failover 4 takeover; kill 5 + insert; start 5 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "4"
    acknowledged 8011: "4"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4,5 n0<n2<n4
    get 100: 0 x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,1,2,3,5 -MOVED 8000 n4; 4 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    link: 1,3,5 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 replica of n4
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 primary 5461-10922
    n5: 0,1,2,3,4,5 replica of n2
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n4; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: random-181 | 2,2,2 | failover 3 takeover + insert; half 100 3 2 i; kill 1 + insert
  outcome:
    acknowledged 110: "3"
    acknowledged 111: "3"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,2,3,4,5,6,7,8 n2<n3<n6
    get 100: 0,2,4,5,6,7,8 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4,5,7,8 -MOVED 8000 n6; 6 x
    get 16000: 0,3,4,5,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 111: 0,3,4 1
    keys 8000: 5,6 2
    keys 8010: 5,6 1
    keys 16000: 2,7,8 2
    keys 16010: 2,7,8 1
    keys 16011: 2,7,8 1
    link: 0,4,5,7,8 up
    n0: 0,2,3,4,5,6,7,8 replica of n3
    n1: 0,2,3,4,5,6,7,8 primary fail
    n2: 0,2,3,4,5,6,7,8 primary 10923-16383
    n3: 0,2,3,4,5,6,7,8 primary 0-5460
    n4: 0,2,3,4,5,6,7,8 replica of n3
    n5: 0,2,3,4,5,6,7,8 replica of n6
    n6: 0,2,3,4,5,6,7,8 primary 5461-10922
    n7: 0,2,3,4,5,6,7,8 replica of n2
    n8: 0,2,3,4,5,6,7,8 replica of n2
    open: 2,7,8 [100-<-n3]
    readonly 100: 0,3,4 x, [x x], [x x]; 2,7,8 -MOVED 100 n3, -MOVED 100 n3, -TRYAGAIN Multiple keys request during rehashing of slot; 5,6 -MOVED 100 n3
    readonly 8000: 0,2,3,4,7,8 -MOVED 8000 n6; 5,6 x, [x x], [x x]
    readonly 16000: 0,3,4,5,6 -MOVED 16000 n2; 2,7,8 x, [x x], [x x]
    replies: OK
    state: 0,2,3,4,5,6,7,8 ok
- version: valkey-9.1
  schedule: random-182 | 2,1,1 | partition 1,4 + insert; heal; add 7 5 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "5"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4,5,6,7 n0<n2<n5
    get 100: 0 x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,1,2,3,4,6,7 -MOVED 8000 n5; 5 x
    get 16000: 0,1,3,4,5,6,7 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 111: 0,3,4 1
    keys 8000: 1,5,7 2
    keys 8011: 1,5,7 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    keys 16011: 2,6 1
    link: 1,3,4,6,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-5460
    n1: 0,1,2,3,4,5,6,7 replica of n5
    n2: 0,1,2,3,4,5,6,7 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7 replica of n0
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 primary 5461-10922
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,3,4,5,6,7 replica of n5
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6,7 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6 -MOVED 8000 n5; 1,5,7 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,7 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7 ok
- version: valkey-9.1
  schedule: random-184 | 2,1,1 | stop 3; partition 0,2,4 + insert; failover 6
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,4,5,6 n0<n1<n2
    get 100: 0,1,2,4,5,6 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,4,5,6 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,4,5,6 -CLUSTERDOWN The cluster is down
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 16000: 2,6 2
    keys 16010: 2 1
    link: 4,5,6 up
    n0: 0,2,4 primary 0-5460; 1,5,6 primary 0-5460 fail?
    n1: 0,2,4 primary 5461-10922 fail; 1,5,6 primary 5461-10922
    n2: 0,2,4 primary 10923-16383; 1,5,6 primary 10923-16383 fail?
    n3: 0,1,2,4,5,6 replica of n0 fail
    n4: 0,2,4 replica of n0; 1,5,6 replica of n0 fail?
    n5: 0,2,4 replica of n1 fail; 1,5,6 replica of n1
    n6: 0,2,4 replica of n2 fail; 1,5,6 replica of n2
    readonly 100: 0,1,2,4,5,6 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,2,4,5,6 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,4,5,6 -CLUSTERDOWN The cluster is down
    state: 0,1,2,4,5,6 fail
- version: redis-7.0
  schedule: random-181 | 1,1,1,1 | half 8000 1 2 m; stop 0; replicate 5 2
  outcome:
    epochs: 1,2,3,4,5,6,7 n1<n2<n3<n4
    get 100: 1,2,3,5,6,7 -MOVED 100 n4; 4 x
    get 8000: 1 x; 2,3,4,5,6,7 -MOVED 8000 n1
    get 16000: 1,2,4,5,6,7 -MOVED 16000 n3; 3 x
    keys 100: 4,5 2
    keys 8000: 1 2
    keys 16000: 3,7 2
    link: 5,6,7 up
    n0: 1,2,3,4,5,6,7 primary fail
    n1: 1,2,3,4,5,6,7 primary 4096-8191
    n2: 1,2,3,4,5,6,7 primary 8192-12287
    n3: 1,2,3,4,5,6,7 primary 12288-16383
    n4: 1,2,3,4,5,6,7 primary 0-4095
    n5: 1,2,3,4,5,6,7 replica of n4
    n6: 1,2,3,4,5,6,7 replica of n2
    n7: 1,2,3,4,5,6,7 replica of n3
    open: 1 [8000->-n2]
    readonly 100: 1,2,3,6,7 -MOVED 100 n4; 4,5 x, [x x], [x x]
    readonly 8000: 1 x, [x x], [x x]; 2,3,4,5,6,7 -MOVED 8000 n1
    readonly 16000: 1,2,4,5,6 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    replies: OK
    state: 1,2,3,4,5,6,7 ok
- version: redis-8.8
  schedule: random-180 | 1,1,1 | half 16000 2 0 ima; partition 1,4 + insert; kill 4; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,5 n0<n1<n2
    get 100: 0 x; 1,2,3,5 -MOVED 100 n0
    get 8000: 0,2,3,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,5 -MOVED 16000 n2; 2 -ASK 16000 n0, x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 1 2
    keys 8010: 1 1
    keys 16000: 0,2,5 1
    keys 16010: 2,5 1
    link: 3,5 up
    n0: 0,1,2,3,5 primary 0-5460
    n1: 0,1,2,3,5 primary 5461-10922
    n2: 0,1,2,3,5 primary 10923-16383
    n3: 0,1,2,3,5 replica of n0
    n4: 0,1,2,3,5 replica of n1 fail
    n5: 0,1,2,3,5 replica of n2
    open: 0 [16000-<-n2]; 2 [16000->-n0]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1 x, [x x], [x x]
    readonly 16000: 0 -MOVED 16000 n2, -MOVED 16000 n2, -TRYAGAIN Multiple keys request during rehashing of slot; 1,3 -MOVED 16000 n2; 2 -ASK 16000 n0, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 5 nil, [nil x], [nil x]
    replies: OK OK OK
    state: 0,1,2,3,5 ok
- version: redis-8.8
  schedule: random-181 | 1,1,1,1 | half 100 0 2 im; half 8000 1 3 imab; kill 5; stop 1
  outcome:
    epochs: 0,2,3,4,6,7 n0<n1<n2<n3
    get 100: 0,2,3,4,6,7 -CLUSTERDOWN The cluster is down
    get 8000: 0,2,3,4,6,7 -CLUSTERDOWN The cluster is down
    get 16000: 0,2,3,4,6,7 -CLUSTERDOWN The cluster is down
    keys 100: 0,4 2
    keys 8000: 3 2
    keys 16000: 3,7 2
    link: 4,6,7 up
    n0: 0,2,3,4,6,7 primary 0-4095
    n1: 0,2,3,4,6,7 primary 4096-8191 fail
    n2: 0,2,3,4,6,7 primary 8192-12287
    n3: 0,2,3,4,6,7 primary 12288-16383
    n4: 0,2,3,4,6,7 replica of n0
    n5: 0,2,3,4,6,7 replica of n1 fail
    n6: 0,2,3,4,6,7 replica of n2
    n7: 0,2,3,4,6,7 replica of n3
    open: 0 [100->-n2]; 2 [100-<-n0]; 3 [8000-<-n1]
    readonly 100: 0,2,3,4,6,7 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,2,3,4,6,7 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,2,3,4,6,7 -CLUSTERDOWN The cluster is down
    replies: OK OK OK OK OK OK
    state: 0,2,3,4,6,7 fail
- version: redis-8.8
  schedule: random-182 | 2,1,1 | partition 0,2 + insert; kill 6; start 6; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6 n0<n1<n2
    get 100: 0 x; 1,2,3,4,5,6 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    link: 3,4,5,6 up
    n0: 0,1,2,3,4,5,6 primary 0-5460
    n1: 0,1,2,3,4,5,6 primary 5461-10922
    n2: 0,1,2,3,4,5,6 primary 10923-16383
    n3: 0,1,2,3,4,5,6 replica of n0
    n4: 0,1,2,3,4,5,6 replica of n0
    n5: 0,1,2,3,4,5,6 replica of n1
    n6: 0,1,2,3,4,5,6 replica of n2
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6 ok
- version: valkey-9.1
  schedule: random-183 | 2,1,1 | half 16000 2 0 im; half 8000 1 0 m; add 7 + insert; forget 4 1; failover 4 force + insert
  unsettled: true
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    epochs: 0,2,3,4,6,7 n2<n4; 1,5 n1<n2<n4
    get 100: 0,2,3,4,6,7 -CLUSTERDOWN The cluster is down; 1,5 -MOVED 100 n4
    get 8000: 0,2,3,4,6,7 -CLUSTERDOWN Hash slot not served; 1 x; 5 -MOVED 8000 n1
    get 16000: 0,2,3,4,6,7 -CLUSTERDOWN The cluster is down; 1,5 -MOVED 16000 n2
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    link: 0,3,5,6 up
    n0: 0,1,2,3,4,5,6,7 replica of n4
    n1: 1,5 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7 replica of n4
    n4: 0,1,2,3,4,5,6,7 primary 0-5460
    n5: 0,2,3,4,6,7 replica of -; 1,5 replica of n1
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,3,4,5,6,7 primary
    open: 0,3,4 [16000-<-n2]; 1,5 [8000->-n4]; 2,6 [16000->-n4]
    readonly 100: 0,2,3,4,6,7 -CLUSTERDOWN The cluster is down; 1,5 -MOVED 100 n4
    readonly 8000: 0,2,3,4,6,7 -CLUSTERDOWN Hash slot not served; 1,5 x, [x x], [x x]
    readonly 16000: 0,2,3,4,6,7 -CLUSTERDOWN The cluster is down; 1,5 -MOVED 16000 n2
    replies: OK OK OK
    state: 0,2,3,4,6,7 fail; 1,5 ok
- version: redis-7.0
  schedule: random-182 | 1,1,1 | failover 3; restart 3; partition 2,5 + insert; stop 4; forget 5 0
  outcome:
    acknowledged 110: "3"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,5 n1<n2<n3
    get 100: 0,1,2,3,5 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,3,5 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,3,5 -CLUSTERDOWN The cluster is down
    keys 110: 0,3 1
    keys 8000: 1 2
    keys 8010: 1 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 0,5 up
    n0: 0,1,3 replica of n3; 2 replica of n3 fail?
    n1: 0,1,3 primary 5461-10922; 2,5 primary 5461-10922 fail?
    n2: 0,1,3 primary 10923-16383 fail; 2,5 primary 10923-16383
    n3: 0,1,3 primary 0-5460; 2,5 primary 0-5460 fail?
    n4: 0,1,3 replica of n1 fail; 2,5 replica of n1 fail?
    n5: 0,1,3 replica of n2 fail; 2,5 replica of n2
    readonly 100: 0,1,2,3,5 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,2,3,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,3,5 -CLUSTERDOWN The cluster is down
    state: 0,1,2,3,5 fail
- version: redis-7.0
  schedule: random-184 | 1,1,1 | add 6 + insert; partition 0,1,6 + insert; heal; partition 3,5 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    acknowledged 16012: "2"
    epochs: 0,1,2,3,4,5,6 n0<n1<n2
    get 100: 0 x; 1,2,3,4,5,6 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 112: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 8012: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    keys 16012: 2,5 1
    link: 3,4,5 up
    n0: 0,1,2,3,4,5,6 primary 0-5460
    n1: 0,1,2,3,4,5,6 primary 5461-10922
    n2: 0,1,2,3,4,5,6 primary 10923-16383
    n3: 0,1,2,3,4,5,6 replica of n0
    n4: 0,1,2,3,4,5,6 replica of n1
    n5: 0,1,2,3,4,5,6 replica of n2
    n6: 0,1,2,3,4,5,6 primary
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5,6 -MOVED 100 n0
    readonly 8000: 0,2,3,5,6 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4,6 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    state: 0,1,2,3,4,5,6 ok
- version: redis-7.0
  schedule: random-180 | 1,1,1,1 | half 8000 1 2 m; failover 4 force; failover 6 takeover; half 100 4 1 m; stop 5 + insert; add 8
  outcome:
    acknowledged 110: "4"
    acknowledged 8010: "1"
    acknowledged 16010: "3"
    epochs: 0,1,2,3,4,6,7,8 n1<n3<n4<n6
    get 100: 0,1,2,3,6,7,8 -MOVED 100 n4; 4 x
    get 8000: 0,2,3,4,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,6,7,8 -MOVED 16000 n3; 3 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 1 2
    keys 8010: 1 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    link: 0,2,7 up
    n0: 0,1,2,3,4,6,7,8 replica of n4
    n1: 0,1,2,3,4,6,7,8 primary 4096-8191
    n2: 0,1,2,3,4,6,7,8 replica of n6
    n3: 0,1,2,3,4,6,7,8 primary 12288-16383
    n4: 0,1,2,3,4,6,7,8 primary 0-4095
    n5: 0,1,2,3,4,6,7 replica of n1 fail; 8 replica of - fail
    n6: 0,1,2,3,4,6,7,8 primary 8192-12287
    n7: 0,1,2,3,4,6,7,8 replica of n3
    n8: 0,1,2,3,4,6,7,8 primary
    open: 1 [8000->-n2]; 4 [100->-n1]
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,6,7,8 -MOVED 100 n4
    readonly 8000: 0,2,3,4,6,7,8 -MOVED 8000 n1; 1 x, [x x], [x x]
    readonly 16000: 0,1,2,4,6,8 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    replies: OK OK
    state: 0,1,2,3,4,6,7,8 ok
- version: redis-7.0
  schedule: random-183 | 2,1,1 | half 8000 1 2 imabt + insert; failover 3 force; failover 4 force; add 7 2; kill 1; partition 4,5 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "4"
    acknowledged 8010: "1"
    acknowledged 8011: "5"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,2,3,4,5,6,7 n2<n4<n5
    get 100: 0,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    get 8000: 0,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    get 16000: 0,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 111: 4 1
    keys 8000: 2,6,7 2
    keys 8010: 5 1
    keys 8011: 5 1
    keys 16000: 2,6,7 2
    keys 16010: 2,6,7 1
    keys 16011: 2,6,7 1
    link: 0 down; 3,6,7 up
    n0: 0,2,3,6,7 replica of n5; 4,5 replica of n4 fail
    n1: 0,2,3,4,5,6,7 primary fail
    n2: 0,2,3,6,7 primary 8000 10923-16383; 4,5 primary 8000 10923-16383 fail
    n3: 0,2,3,6,7 replica of n4; 4,5 replica of n4 fail
    n4: 0,2,3,6,7 primary 0-5460 fail?; 4,5 primary 0-5460
    n5: 0,2,3,6,7 primary 5461-7999 8001-10922 fail?; 4,5 primary 5461-7999 8001-10922
    n6: 0,2,3,6,7 replica of n2; 4,5 replica of n2 fail
    n7: 0,2,3,6,7 replica of n2; 4,5 replica of n2 fail
    readonly 100: 0,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    replies: OK OK OK OK OK
    state: 0,2,3,4,5,6,7 fail
- version: redis-8.8
  schedule: random-183 | 1,1,1,1 | half 100 0 3 imabt; forget 7 5; half 100 3 1 imabs; stop 4; cont 4 + insert; restart 0 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    epochs: 0,1,2,3,4,5,6,7 n0<n1<n2<n3
    get 100: 0,1,2,4,5,6,7 -MOVED 100 n3; 3 -MOVED 100 n1
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,5,6,7 -MOVED 16000 n3; 3 x
    keys 100: 1 2
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    link: 4,5,6,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-99 101-4095
    n1: 0,1,2,4,5,6,7 primary 4096-8191; 3 primary 100 4096-8191
    n2: 0,1,2,3,4,5,6,7 primary 8192-12287
    n3: 0,1,2,4,5,6,7 primary 100 12288-16383; 3 primary 12288-16383
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 5 replica of n1
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,3,4,5,6,7 replica of n3
    open: 0 [100->-n3]; 1 [100-<-n3]
    readonly 100: 0,2,4,5,6 -MOVED 100 n3; 1 -MOVED 100 n3, -MOVED 100 n3, [x x]; 3 -MOVED 100 n1; 7 nil, [nil nil], [nil nil]
    readonly 8000: 0,2,3,4,6,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,2,4,5,6 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    replies: OK OK OK OK OK OK OK OK OK OK
    state: 0,1,2,3,4,5,6,7 ok
- version: valkey-9.1
  schedule: random-186 | 1,1,1 | half 16000 2 0 m; failover 3 + insert; kill 3
  outcome:
    acknowledged 110: "3"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,4,5 n1<n2<n0
    get 100: 0 x; 1,2,4,5 -MOVED 100 n0
    get 8000: 0,2,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0 2
    keys 110: 0 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 4,5 up
    n0: 0,1,2,4,5 primary 0-5460
    n1: 0,1,2,4,5 primary 5461-10922
    n2: 0,1,2,4,5 primary 10923-16383
    n3: 0,1,2,4,5 primary fail
    n4: 0,1,2,4,5 replica of n1
    n5: 0,1,2,4,5 replica of n2
    open: 2,5 [16000->-n0]
    readonly 100: 0 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK
    state: 0,1,2,4,5 ok
- version: valkey-9.1
  schedule: random-188 | 1,1,1 | kill 3; partition 0 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,4,5 n0<n1<n2
    get 100: 0 x; 1,2,4,5 -MOVED 100 n0
    get 8000: 0,2,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0 2
    keys 110: 0 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 4,5 up
    n0: 0,1,2,4,5 primary 0-5460
    n1: 0,1,2,4,5 primary 5461-10922
    n2: 0,1,2,4,5 primary 10923-16383
    n3: 0,1,2,4,5 replica of n0 fail
    n4: 0,1,2,4,5 replica of n1
    n5: 0,1,2,4,5 replica of n2
    readonly 100: 0 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    state: 0,1,2,4,5 ok
- version: redis-8.8
  schedule: random-189 | 1,1,1 | failover 5 force; failover 4 takeover; failover 3 force; stop 0 + insert
  outcome:
    acknowledged 110: "3"
    acknowledged 8010: "4"
    acknowledged 16010: "5"
    epochs: 1,2,3,4,5 n5<n4<n3
    get 100: 1,2,4,5 -MOVED 100 n3; 3 x
    get 8000: 1,2,3,5 -MOVED 8000 n4; 4 x
    get 16000: 1,2,3,4 -MOVED 16000 n5; 5 x
    keys 100: 3 2
    keys 110: 3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    link: 1,2 up
    n0: 1,2,3,4,5 replica of n3 fail
    n1: 1,2,3,4,5 replica of n4
    n2: 1,2,3,4,5 replica of n5
    n3: 1,2,3,4,5 primary 0-5460
    n4: 1,2,3,4,5 primary 5461-10922
    n5: 1,2,3,4,5 primary 10923-16383
    readonly 100: 1,2,4,5 -MOVED 100 n3; 3 x, [x x], [x x]
    readonly 8000: 1,4 x, [x x], [x x]; 2,3,5 -MOVED 8000 n4
    readonly 16000: 1,3,4 -MOVED 16000 n5; 2,5 x, [x x], [x x]
    state: 1,2,3,4,5 ok
- version: redis-8.8
  schedule: random-188 | 2,2,2 | partition 1,4 + insert; half 100 0 6 imabts + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "6"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4,5,6,7,8 n0<n2<n6
    get 100: 0,1,2,3,4,5,7,8 -MOVED 100 n6; 6 x
    get 8000: 0,1,2,3,4,5,7,8 -MOVED 8000 n6; 6 x
    get 16000: 0,1,3,4,5,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 1,5,6 2
    keys 110: 0,3,4 1
    keys 111: 0,3,4 1
    keys 8000: 1,5,6 2
    keys 8011: 1,5,6 1
    keys 16000: 2,7,8 2
    keys 16010: 2,7,8 1
    keys 16011: 2,7,8 1
    link: 1,3,4,5,7,8 up
    n0: 0,1,2,3,4,5,6,7,8 primary 0-99 101-5460
    n1: 0,1,2,3,4,5,6,7,8 replica of n6
    n2: 0,1,2,3,4,5,6,7,8 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7,8 replica of n0
    n4: 0,1,2,3,4,5,6,7,8 replica of n0
    n5: 0,1,2,3,4,5,6,7,8 replica of n6
    n6: 0,1,2,3,4,5,6,7,8 primary 100 5461-10922
    n7: 0,1,2,3,4,5,6,7,8 replica of n2
    n8: 0,1,2,3,4,5,6,7,8 replica of n2
    readonly 100: 0,2,3,4,7,8 -MOVED 100 n6; 1,5,6 x, [x x], [x x]
    readonly 8000: 0,2,3,4,7,8 -MOVED 8000 n6; 1,5,6 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2,7,8 x, [x x], [x x]
    replies: OK OK OK OK OK OK
    state: 0,1,2,3,4,5,6,7,8 ok
- version: redis-7.0
  schedule: random-185 | 2,2,2 | failover 8 force; stop 4 + insert; half 8000 1 8 imabt; half 16000 8 1 imabts + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "8"
    acknowledged 16011: "8"
    epochs: 0,1,2,3,5,6,7,8 n0<n8<n1
    get 100: 0 x; 1,2,3,5,6,7,8 -MOVED 100 n0
    get 8000: 0,1,2,3,5,6,7 -MOVED 8000 n8; 8 x
    get 16000: 0,2,3,5,6,7,8 -MOVED 16000 n1; 1 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 2,7,8 2
    keys 8010: 1,5,6 1
    keys 8011: 1,5,6 1
    keys 16000: 1,5,6 2
    keys 16010: 2,7,8 1
    keys 16011: 2,7,8 1
    link: 2,3,5,6,7 up
    n0: 0,1,2,3,5,6,7,8 primary 0-5460
    n1: 0,1,2,3,5,6,7,8 primary 5461-7999 8001-10922 16000
    n2: 0,1,2,3,5,6,7,8 replica of n8
    n3: 0,1,2,3,5,6,7,8 replica of n0
    n4: 0,1,2,3,5,6,7,8 replica of n0 fail
    n5: 0,1,2,3,5,6,7,8 replica of n1
    n6: 0,1,2,3,5,6,7,8 replica of n1
    n7: 0,1,2,3,5,6,7,8 replica of n8
    n8: 0,1,2,3,5,6,7,8 primary 8000 10923-15999 16001-16383
    open: 1 [8000->-n8]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,5,6,7,8 -MOVED 100 n0
    readonly 8000: 0,1,3,5,6 -MOVED 8000 n8; 2,7,8 x, [x x], [x x]
    readonly 16000: 0,2,3,7,8 -MOVED 16000 n1; 1,5,6 x, [x x], [x x]
    replies: OK OK OK OK OK OK OK OK OK OK OK
    state: 0,1,2,3,5,6,7,8 ok
- version: redis-7.0
  schedule: random-186 | 1,1,1,1 | kill 4; add 8 0 + insert; partition 0,5 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    epochs: 0,1,2,3,5,6,7,8 n1<n2<n3<n8
    get 100: 0,1,2,3,5,6,7 -MOVED 100 n8; 8 x
    get 8000: 0,2,3,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,5,6,7,8 -MOVED 16000 n3; 3 x
    keys 100: 0,8 2
    keys 110: 0,8 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    link: 0,5,6,7 up
    n0: 0,1,2,3,5,6,7,8 replica of n8
    n1: 0,1,2,3,5,6,7,8 primary 4096-8191
    n2: 0,1,2,3,5,6,7,8 primary 8192-12287
    n3: 0,1,2,3,5,6,7,8 primary 12288-16383
    n4: 0,1,2,3,5,6,7 replica of n0 fail; 8 replica of - fail
    n5: 0,1,2,3,5,6,7,8 replica of n1
    n6: 0,1,2,3,5,6,7,8 replica of n2
    n7: 0,1,2,3,5,6,7,8 replica of n3
    n8: 0,1,2,3,5,6,7,8 primary 0-4095
    readonly 100: 0,8 x, [x x], [x x]; 1,2,3,5,6,7 -MOVED 100 n8
    readonly 8000: 0,2,3,6,7,8 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,2,5,6,8 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    state: 0,1,2,3,5,6,7,8 ok
- version: valkey-9.1
  schedule: random-189 | 1,1,1 | partition 0,1 + insert; kill 2; heal; restart 0 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "5"
    epochs: 0,1,3,4,5 n0<n1<n5
    get 100: 0 nil; 1,3,4,5 -MOVED 100 n0
    get 8000: 0,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4 -MOVED 16000 n5; 5 x
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 5 2
    keys 16010: 5 1
    keys 16011: 5 1
    link: 3,4 up
    n0: 0,1,3,4,5 primary 0-5460
    n1: 0,1,3,4,5 primary 5461-10922
    n2: 0,1,3,4,5 primary fail
    n3: 0,1,3,4,5 replica of n0
    n4: 0,1,3,4,5 replica of n1
    n5: 0,1,3,4,5 primary 10923-16383
    readonly 100: 0,3 nil, [nil nil], [nil nil]; 1,4,5 -MOVED 100 n0
    readonly 8000: 0,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n5; 5 x, [x x], [x x]
    state: 0,1,3,4,5 ok
- version: redis-7.0
  schedule: random-188 | 1,1,1,1 | half 100 0 3 i; forget 6 7 + insert; stop 3 + insert; half 16000 7 1 imabs
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "3"
    epochs: 0,1,2,4,5,7 n0<n1<n2<n7; 6 n0<n1<n2<n3
    get 100: 0 x; 1,2,4,5,7 -MOVED 100 n0; 6 -CLUSTERDOWN The cluster is down
    get 8000: 0,2,4,5,7 -MOVED 8000 n1; 1 x; 6 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,4,5 -MOVED 16000 n7; 6 -CLUSTERDOWN The cluster is down; 7 -MOVED 16000 n1
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 1,5 2
    keys 16010: 7 1
    link: 4,5,6 up
    n0: 0,1,2,4,5,6,7 primary 0-4095
    n1: 0,1,2,4,5,6 primary 4096-8191; 7 primary 4096-8191 16000
    n2: 0,1,2,4,5,6,7 primary 8192-12287
    n3: 0,1,2,4,5,7 primary fail; 6 primary 12288-16383 fail
    n4: 0,1,2,4,5,6,7 replica of n0
    n5: 0,1,2,4,5,6,7 replica of n1
    n6: 0,1,2,4,5,6,7 replica of n2
    n7: 0,1,2,4,5 primary 12288-16383; 7 primary 12288-15999 16001-16383
    open: 1 [16000-<-n7]
    readonly 100: 0,4 x, [x x], [x x]; 1,2,5,7 -MOVED 100 n0; 6 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,2,4,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]; 6 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,2,4,5 -MOVED 16000 n7; 1 -MOVED 16000 n7, -MOVED 16000 n7, [x x]; 6 -CLUSTERDOWN The cluster is down; 7 -MOVED 16000 n1
    replies: OK OK OK OK OK OK
    state: 0,1,2,4,5,7 ok; 6 fail
- version: valkey-9.1
  schedule: random-185 | 2,2,2 | failover 3 takeover; kill 1; partition 7 + insert; failover 7 takeover + insert; start 1 + insert
  outcome:
    acknowledged 110: "3"
    acknowledged 111: "3"
    acknowledged 112: "3"
    acknowledged 8010: "5"
    acknowledged 8011: "5"
    acknowledged 8012: "5"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    acknowledged 16012: "2"
    epochs: 0,1,2,3,4,5,6,8 n2<n3<n5; 7 n3<n5<n7
    get 100: 0,1,2,4,5,6,8 -MOVED 100 n3; 3 x; 7 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,3,4,6,8 -MOVED 8000 n5; 5 x; 7 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,3,4,5,6,8 -MOVED 16000 n2; 2 x; 7 -CLUSTERDOWN The cluster is down
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 111: 0,3,4 1
    keys 112: 0,3,4 1
    keys 8000: 1,5,6 2
    keys 8010: 1,5,6 1
    keys 8011: 1,5,6 1
    keys 8012: 1,5,6 1
    keys 16000: 2,7,8 2
    keys 16010: 2,8 1
    keys 16011: 2,8 1
    keys 16012: 2,8 1
    link: 0,1,4,6,8 up
    n0: 0,1,2,3,4,5,6,8 replica of n3; 7 replica of n3 fail?
    n1: 0,1,2,3,4,5,6,8 replica of n5; 7 primary fail
    n2: 0,1,2,3,4,5,6,8 primary 10923-16383; 7 primary fail?
    n3: 0,1,2,3,4,5,6,8 primary 0-5460; 7 primary 0-5460 fail?
    n4: 0,1,2,3,4,5,6,8 replica of n3; 7 replica of n3 fail?
    n5: 0,1,2,3,4,5,6,8 primary 5461-10922; 7 primary 5461-10922 fail?
    n6: 0,1,2,3,4,5,6,8 replica of n5; 7 replica of n5 fail?
    n7: 0,1,2,3,4,5,6,8 replica of n2 fail; 7 primary 10923-16383
    n8: 0,1,2,3,4,5,6,8 replica of n2; 7 replica of n2 fail?
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6,8 -MOVED 100 n3; 7 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,2,3,4,8 -MOVED 8000 n5; 1,5,6 x, [x x], [x x]; 7 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2,8 x, [x x], [x x]; 7 -CLUSTERDOWN The cluster is down
    state: 0,1,2,3,4,5,6,8 ok; 7 fail
- version: valkey-9.1
  schedule: random-187 | 1,1,1 | add 6 1; half 100 0 2 imabt + insert; restart 3; partition 0 + insert; forget 5 0
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0 n0<n1<n2; 1,2,3,4,5,6 n1<n2<n3
    get 100: 0 -CLUSTERDOWN The cluster is down; 1,3,4,5,6 -MOVED 100 n2; 2 x
    get 8000: 0 -CLUSTERDOWN The cluster is down; 1 x; 2,3,4,5,6 -MOVED 8000 n1
    get 16000: 0 -CLUSTERDOWN The cluster is down; 1,3,4,5,6 -MOVED 16000 n2; 2 x
    keys 100: 2,5 2
    keys 110: 0,3,6 1
    keys 111: 0 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    link: 4,5,6 up
    n0: 0 primary 0-99 101-5460
    n1: 0 primary 5461-10922 fail?; 1,2,3,4,5,6 primary 5461-10922
    n2: 0 primary 100 10923-16383 fail?; 1,2,3,4,5,6 primary 100 10923-16383
    n3: 0 replica of n0 fail?; 1,2,3,4,5,6 primary 0-99 101-5460
    n4: 0 replica of n1 fail?; 1,2,3,4,5,6 replica of n1
    n5: 0 replica of n2 fail?; 1,2,3,4,5,6 replica of n2
    n6: 0 replica of n1 fail?; 1,2,3,4,5,6 replica of n3
    readonly 100: 0 -CLUSTERDOWN The cluster is down; 1,3,4,6 -MOVED 100 n2; 2,5 x, [x x], [x x]
    readonly 8000: 0 -CLUSTERDOWN The cluster is down; 1,4 x, [x x], [x x]; 2,3,5,6 -MOVED 8000 n1
    readonly 16000: 0 -CLUSTERDOWN The cluster is down; 1,3,4,6 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 0 fail; 1,2,3,4,5,6 ok
- version: redis-7.0
  schedule: random-189 | 1,1,1 | partition 3,5 + insert; heal; half 8000 1 0 i; partition 5 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4,5 n0<n1<n2
    get 100: 0 x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    link: 3,4,5 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    open: 0 [8000-<-n1]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0 -MOVED 8000 n1, -MOVED 8000 n1, -TRYAGAIN Multiple keys request during rehashing of slot; 1,4 x, [x x], [x x]; 2,3,5 -MOVED 8000 n1
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK
    state: 0,1,2,3,4,5 ok
- version: redis-8.8
  schedule: random-185 | 2,1,1 | failover 3 force; partition 6 + insert; failover 4 takeover + insert; forget 6 0 + insert; stop 2
  outcome:
    acknowledged 110: "3"
    acknowledged 111: "4"
    acknowledged 112: "4"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    acknowledged 16012: "2"
    epochs: 0,1,3,4,5 n1<n4<n0; 6 n1<n2<n3
    get 100: 0,1,3,5 -MOVED 100 n4; 4 x; 6 -CLUSTERDOWN The cluster is down
    get 8000: 0,3,4,5 -MOVED 8000 n1; 1 x; 6 -CLUSTERDOWN The cluster is down
    get 16000: 0 x; 1,3,4,5 -MOVED 16000 n0; 6 -CLUSTERDOWN The cluster is down
    keys 100: 3,4 2
    keys 110: 3,4 1
    keys 111: 3,4 1
    keys 112: 3,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 8012: 1,5 1
    keys 16000: 0,6 2
    keys 16010: 0 1
    keys 16011: 0 1
    keys 16012: 0 1
    link: 3,5,6 up
    n0: 0,1,3,4,5 primary 10923-16383
    n1: 0,1,3,4,5 primary 5461-10922; 6 primary 5461-10922 fail?
    n2: 0,1,3,4,5 primary fail; 6 primary 10923-16383 fail?
    n3: 0,1,3,4,5 replica of n4; 6 primary 0-5460 fail?
    n4: 0,1,3,4,5 primary 0-5460; 6 replica of n3 fail?
    n5: 0,1,3,4,5 replica of n1; 6 replica of n1 fail?
    n6: 0,1,3,4,5 replica of n2 fail; 6 replica of n2
    readonly 100: 0,1,5 -MOVED 100 n4; 3,4 x, [x x], [x x]; 6 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,3,4 -MOVED 8000 n1; 1,5 x, [x x], [x x]; 6 -CLUSTERDOWN The cluster is down
    readonly 16000: 0 x, [x x], [x x]; 1,3,4,5 -MOVED 16000 n0; 6 -CLUSTERDOWN The cluster is down
    state: 0,1,3,4,5 ok; 6 fail
- version: redis-7.0
  schedule: random-187 | 2,2,2 | stop 5 + insert; partition 2,4,8 + insert; heal; partition 7,8 + insert; failover 8; cont 5
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    acknowledged 16012: "7"
    epochs: 0,1,2,3,4,5,6 n0<n1<n2; 7,8 n0<n1<n7
    get 100: 0 x; 1,2,3,4,5,6 -MOVED 100 n0; 7,8 -CLUSTERDOWN The cluster is down
    get 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 x; 7,8 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 x; 7,8 -CLUSTERDOWN The cluster is down
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 112: 0,4 1
    keys 8000: 1,5,6 2
    keys 8010: 1,5,6 1
    keys 8011: 1,5,6 1
    keys 8012: 1,5,6 1
    keys 16000: 2,3,7,8 2
    keys 16010: 2,3,7,8 1
    keys 16012: 7,8 1
    link: 3,4,5,6,8 up
    n0: 0,1,2,3,4,5,6 primary 0-5460; 7,8 primary 0-5460 fail?
    n1: 0,1,2,3,4,5,6 primary 5461-10922; 7,8 primary 5461-10922 fail?
    n2: 0,1,2,3,4,5,6 primary 10923-16383; 7,8 replica of n7 fail?
    n3: 0,1,2,3,4,5,6 replica of n2; 7,8 replica of n0 fail?
    n4: 0,1,2,3,4,5,6 replica of n0; 7,8 replica of n0 fail?
    n5: 0,1,2,3,4,5,6 replica of n1; 7,8 replica of n1 fail
    n6: 0,1,2,3,4,5,6 replica of n1; 7,8 replica of n1 fail?
    n7: 0,1,2,3,4,5,6 primary fail; 7,8 primary 10923-16383
    n8: 0,1,2,3,4,5,6 replica of n7 fail; 7,8 replica of n7
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6 -MOVED 100 n0; 7,8 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,2,3,4 -MOVED 8000 n1; 1,5,6 x, [x x], [x x]; 7,8 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,4,5,6 -MOVED 16000 n2; 2,3 x, [x x], [x x]; 7,8 -CLUSTERDOWN The cluster is down
    state: 0,1,2,3,4,5,6 ok; 7,8 fail
- version: redis-8.8
  schedule: random-186 | 1,1,1,1 | stop 1 + insert; failover 7; kill 3; start 3 + insert; partition 3,5 + insert; failover 3 force
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8011: "5"
    acknowledged 8012: "5"
    acknowledged 16010: "3"
    acknowledged 16011: "7"
    acknowledged 16012: "7"
    epochs: 0,2,3,4,5,6,7 n0<n2<n5<n7
    get 100: 0,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    get 8000: 0,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    get 16000: 0,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 112: 0,4 1
    keys 8000: 5 2
    keys 8011: 5 1
    keys 8012: 5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    keys 16012: 7 1
    link: 3,4,6 up
    n0: 0,2,4,6,7 primary 0-4095; 3,5 primary 0-4095 fail?
    n1: 0,2,3,4,5,6,7 primary fail
    n2: 0,2,4,6,7 primary 8192-12287; 3,5 primary 8192-12287 fail?
    n3: 0,2,4,6,7 replica of n7 fail; 3,5 replica of n7
    n4: 0,2,4,6,7 replica of n0; 3,5 replica of n0 fail?
    n5: 0,2,4,6,7 primary 4096-8191 fail; 3,5 primary 4096-8191
    n6: 0,2,4,6,7 replica of n2; 3,5 replica of n2 fail?
    n7: 0,2,4,6,7 primary 12288-16383; 3,5 primary 12288-16383 fail?
    readonly 100: 0,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    state: 0,2,3,4,5,6,7 fail
- version: redis-8.8
  schedule: random-187 | 1,1,1,1 | forget 0 5 + insert; half 16000 3 2 ima + insert; add 8; failover 5 takeover + insert; failover 7 force; partition 3,8 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 113: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: 1,5
    acknowledged 8013: 1,5
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    acknowledged 16012: "3"
    acknowledged 16013: "7"
    epochs: 0,1,2,3,4,6,7,8 n0<n1<n2<n7; 5 n0<n2<n7<n5
    get 100: 0 x; 1,2,4,5,6,7 -MOVED 100 n0; 3,8 -CLUSTERDOWN The cluster is down
    get 8000: 0,2,4,6,7 -MOVED 8000 n1; 1,5 x; 3,8 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,4,5,6 -MOVED 16000 n7; 3,8 -CLUSTERDOWN The cluster is down; 7 nil, x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 112: 0,4 1
    keys 113: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 8012: 1,5 1
    keys 8013: 1,5 1
    keys 16000: 2,3,7 1
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    keys 16012: 3,7 1
    keys 16013: 7 1
    link: 3,4,6 up
    n0: 0,1,2,4,5,6,7 primary 0-4095; 3,8 primary 0-4095 fail?
    n1: 0,1,2,4,6,7 primary 4096-8191; 3,8 primary 4096-8191 fail?; 5 primary
    n2: 0,1,2,4,5,6,7 primary 8192-12287; 3,8 primary 8192-12287 fail?
    n3: 0,1,2,4,5,6,7 replica of n7 fail; 3,8 replica of n7
    n4: 0,1,2,4,5,6,7 replica of n0; 3,8 replica of n0 fail?
    n5: 5 primary 4096-8191
    n6: 0,1,2,4,5,6,7 replica of n2; 3,8 replica of n2 fail?
    n7: 0,1,2,4,5,6,7 primary 12288-16383; 3,8 primary 12288-16383 fail?
    n8: 0,1,2,4,5,6,7 primary fail; 3,8 primary
    open: 2 [16000-<-n3]
    readonly 100: 0,4 x, [x x], [x x]; 1,2,5,6,7 -MOVED 100 n0; 3,8 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,2,4,6,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]; 3,8 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,4,5,6 -MOVED 16000 n7; 2 -MOVED 16000 n7, -MOVED 16000 n7, -TRYAGAIN Multiple keys request during rehashing of slot; 3,8 -CLUSTERDOWN The cluster is down; 7 nil, [nil x], [nil x]
    replies: OK OK OK
    state: 0,1,2,4,5,6,7 ok; 3,8 fail
- version: valkey-9.1
  schedule: random-194 | 2,1,1 | partition 2 + insert; heal; replicate 4 1
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5,6 n0<n1<n6
    get 100: 0 x; 1,2,3,4,5,6 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,3,4,5 -MOVED 16000 n6; 6 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 1,4,5 2
    keys 8010: 1,4,5 1
    keys 16000: 2,6 2
    link: 2,3,4,5 up
    n0: 0,1,2,3,4,5,6 primary 0-5460
    n1: 0,1,2,3,4,5,6 primary 5461-10922
    n2: 0,1,2,3,4,5,6 replica of n6
    n3: 0,1,2,3,4,5,6 replica of n0
    n4: 0,1,2,3,4,5,6 replica of n1
    n5: 0,1,2,3,4,5,6 replica of n1
    n6: 0,1,2,3,4,5,6 primary 10923-16383
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5,6 -MOVED 100 n0
    readonly 8000: 0,2,3,6 -MOVED 8000 n1; 1,4,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5 -MOVED 16000 n6; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6 ok
- version: redis-8.8
  schedule: random-190 | 2,2,2 | failover 4 + insert; failover 5 takeover; kill 5
  outcome:
    acknowledged 110: "4"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,6,7,8 n2<n4<n1
    get 100: 0,1,2,3,6,7,8 -MOVED 100 n4; 4 x
    get 8000: 0,2,3,4,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 8000: 1,6 2
    keys 8010: 1,6 1
    keys 16000: 2,7,8 2
    keys 16010: 2,7,8 1
    link: 0,3,6,7,8 up
    n0: 0,1,2,3,4,6,7,8 replica of n4
    n1: 0,1,2,3,4,6,7,8 primary 5461-10922
    n2: 0,1,2,3,4,6,7,8 primary 10923-16383
    n3: 0,1,2,3,4,6,7,8 replica of n4
    n4: 0,1,2,3,4,6,7,8 primary 0-5460
    n5: 0,1,2,3,4,6,7,8 primary fail
    n6: 0,1,2,3,4,6,7,8 replica of n1
    n7: 0,1,2,3,4,6,7,8 replica of n2
    n8: 0,1,2,3,4,6,7,8 replica of n2
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,6,7,8 -MOVED 100 n4
    readonly 8000: 0,2,3,4,7,8 -MOVED 8000 n1; 1,6 x, [x x], [x x]
    readonly 16000: 0,1,3,4,6 -MOVED 16000 n2; 2,7,8 x, [x x], [x x]
    state: 0,1,2,3,4,6,7,8 ok
- version: redis-8.8
  schedule: random-192 | 2,2,2 | failover 5; stop 4; forget 1 0
  outcome:
    epochs: 0,3 n0<n2<n5; 1,2,5,6,7,8 n2<n5
    get 100: 0 x; 1,2,5,6,7,8 -CLUSTERDOWN Hash slot not served; 3 -MOVED 100 n0
    get 8000: 0,3 -MOVED 8000 n5; 1,2,5,6,7,8 -CLUSTERDOWN The cluster is down
    get 16000: 0,3 -MOVED 16000 n2; 1,2,5,6,7,8 -CLUSTERDOWN The cluster is down
    keys 100: 0,3 2
    keys 8000: 1,5,6 2
    keys 16000: 2,7,8 2
    link: 1,3,6,7,8 up
    n0: 0,3 primary 0-5460
    n1: 0,1,2,3,5,6,7,8 replica of n5
    n2: 0,1,2,3,5,6,7,8 primary 10923-16383
    n3: 0,3 replica of n0; 1,2,5,6,7,8 replica of -
    n4: 0,3 replica of n0 fail; 1,2,5,6,7,8 replica of - fail
    n5: 0,1,2,3,5,6,7,8 primary 5461-10922
    n6: 0,1,2,3,5,6,7,8 replica of n5
    n7: 0,1,2,3,5,6,7,8 replica of n2
    n8: 0,1,2,3,5,6,7,8 replica of n2
    readonly 100: 0,3 x, [x x], [x x]; 1,2,5,6,7,8 -CLUSTERDOWN Hash slot not served
    readonly 8000: 0,3 -MOVED 8000 n5; 1,2,5,6,7,8 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,3 -MOVED 16000 n2; 1,2,5,6,7,8 -CLUSTERDOWN The cluster is down
    state: 0,3 ok; 1,2,5,6,7,8 fail
- version: redis-7.0
  schedule: random-193 | 1,1,1 | kill 0; failover 4; partition 2 + insert; start 0
  outcome:
    acknowledged 110: "3"
    acknowledged 8010: "4"
    acknowledged 16010: "2"
    epochs: 0,1,3,4,5 n3<n4<n5; 2 n2<n3<n4
    get 100: 0,1,4,5 -MOVED 100 n3; 2 -CLUSTERDOWN The cluster is down; 3 x
    get 8000: 0,1,3,5 -MOVED 8000 n4; 2 -CLUSTERDOWN The cluster is down; 4 x
    get 16000: 0,1,3,4 -MOVED 16000 n5; 2 -CLUSTERDOWN The cluster is down; 5 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2 1
    link: 0,1 up
    n0: 0,1,3,4,5 replica of n3; 2 primary fail
    n1: 0,1,3,4,5 replica of n4; 2 replica of n4 fail?
    n2: 0,1,3,4,5 primary fail; 2 primary 10923-16383
    n3: 0,1,3,4,5 primary 0-5460; 2 primary 0-5460 fail?
    n4: 0,1,3,4,5 primary 5461-10922; 2 primary 5461-10922 fail?
    n5: 0,1,3,4,5 primary 10923-16383; 2 replica of n2 fail?
    readonly 100: 0,3 x, [x x], [x x]; 1,4,5 -MOVED 100 n3; 2 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,3,5 -MOVED 8000 n4; 1,4 x, [x x], [x x]; 2 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,3,4 -MOVED 16000 n5; 2 -CLUSTERDOWN The cluster is down; 5 x, [x x], [x x]
    state: 0,1,3,4,5 ok; 2 fail
- version: valkey-9.1
  schedule: random-191 | 1,1,1 | partition 5 + insert; failover 3 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "3"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4,5 n1<n2<n3
    get 100: 0,1,2,4,5 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    link: 0,4,5 up
    n0: 0,1,2,3,4,5 replica of n3
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 primary 0-5460
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n3
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    state: 0,1,2,3,4,5 ok
- version: redis-7.0
  schedule: random-194 | 2,2,2 | kill 4 + insert; half 100 0 2 ima; failover 6; failover 5
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,5,6,7,8 n0<n2<n5
    get 100: 0 -ASK 100 n2, x; 1,2,3,5,6,7,8 -MOVED 100 n0
    get 8000: 0,1,2,3,6,7,8 -MOVED 8000 n5; 5 x
    get 16000: 0,1,3,5,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 0,2,3,7,8 1
    keys 110: 0,3 1
    keys 8000: 1,5,6 2
    keys 8010: 1,5,6 1
    keys 16000: 2,7,8 2
    keys 16010: 2,7,8 1
    link: 1,3,6,7,8 up
    n0: 0,1,2,3,5,6,7,8 primary 0-5460
    n1: 0,1,2,3,5,6,7,8 replica of n5
    n2: 0,1,2,3,5,6,7,8 primary 10923-16383
    n3: 0,1,2,3,5,6,7,8 replica of n0
    n4: 0,1,2,3,5,6,7,8 replica of n0 fail
    n5: 0,1,2,3,5,6,7,8 primary 5461-10922
    n6: 0,1,2,3,5,6,7,8 replica of n5
    n7: 0,1,2,3,5,6,7,8 replica of n2
    n8: 0,1,2,3,5,6,7,8 replica of n2
    open: 0 [100->-n2]; 2 [100-<-n0]
    readonly 100: 0 -ASK 100 n2, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 1,5,6,7,8 -MOVED 100 n0; 2 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot; 3 nil, [nil x], [nil x]
    readonly 8000: 0,2,3,7,8 -MOVED 8000 n5; 1,5,6 x, [x x], [x x]
    readonly 16000: 0,1,3,5,6 -MOVED 16000 n2; 2,7,8 x, [x x], [x x]
    replies: OK OK OK
    state: 0,1,2,3,5,6,7,8 ok
- version: redis-7.0
  schedule: random-191 | 1,1,1 | half 16000 2 0 m + insert; forget 1 2 + insert; stop 1; failover 5 takeover; add 6 4
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,2,3,4,5,6 n0<n4<n5
    get 100: 0 x; 2,3,4,5,6 -MOVED 100 n0
    get 8000: 0,2,3,5,6 -MOVED 8000 n4; 4 x
    get 16000: 0,2,3,4,6 -MOVED 16000 n5; 5 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 4,6 2
    keys 8010: 4,6 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
    keys 16011: 2,5 1
    link: 2,3,6 up
    n0: 0,2,3,4,5,6 primary 0-5460
    n1: 0,2,3,4,5,6 primary fail
    n2: 0,2,3,4,5,6 replica of n5
    n3: 0,2,3,4,5,6 replica of n0
    n4: 0,2,3,4,5,6 primary 5461-10922
    n5: 0,2,3,4,5,6 primary 10923-16383
    n6: 0,2,3,4,5,6 replica of n4
    readonly 100: 0,3 x, [x x], [x x]; 2,4,5,6 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n4; 4,6 x, [x x], [x x]
    readonly 16000: 0,3,4,6 -MOVED 16000 n5; 2,5 x, [x x], [x x]
    replies: OK
    state: 0,2,3,4,5,6 ok
- version: valkey-9.1
  schedule: random-193 | 1,1,1 | kill 0; partition 2 + insert; failover 4 takeover + insert; failover 1 takeover + insert
  outcome:
    acknowledged 110: "3"
    acknowledged 111: "3"
    acknowledged 112: "3"
    acknowledged 8010: "1"
    acknowledged 8011: "4"
    acknowledged 8012: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "5"
    acknowledged 16012: "5"
    epochs: 1,3,4,5 n3<n5<n1; 2 n1<n2<n3
    get 100: 1,4,5 -MOVED 100 n3; 2 -CLUSTERDOWN The cluster is down; 3 x
    get 8000: 1 x; 2 -CLUSTERDOWN The cluster is down; 3,4,5 -MOVED 8000 n1
    get 16000: 1,3,4 -MOVED 16000 n5; 2 -CLUSTERDOWN The cluster is down; 5 x
    keys 100: 3 2
    keys 110: 3 1
    keys 111: 3 1
    keys 112: 3 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 8012: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2 1
    keys 16011: 5 1
    keys 16012: 5 1
    link: 4 up
    n0: 1,2,3,4,5 primary fail
    n1: 1,3,4,5 primary 5461-10922; 2 primary 5461-10922 fail?
    n2: 1,3,4,5 primary fail; 2 primary 10923-16383
    n3: 1,3,4,5 primary 0-5460; 2 primary 0-5460 fail?
    n4: 1,3,4,5 replica of n1; 2 replica of n1 fail?
    n5: 1,3,4,5 primary 10923-16383; 2 replica of n2 fail?
    readonly 100: 1,4,5 -MOVED 100 n3; 2 -CLUSTERDOWN The cluster is down; 3 x, [x x], [x x]
    readonly 8000: 1,4 x, [x x], [x x]; 2 -CLUSTERDOWN The cluster is down; 3,5 -MOVED 8000 n1
    readonly 16000: 1,3,4 -MOVED 16000 n5; 2 -CLUSTERDOWN The cluster is down; 5 x, [x x], [x x]
    state: 1,3,4,5 ok; 2 fail
- version: redis-7.0
  schedule: random-190 | 2,2,2 | kill 3; start 3; forget 8 7 + insert; kill 3; failover 8 force; failover 5
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,4,5,6,7,8 n0<n8<n5
    get 100: 0 x; 1,2,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,1,2,4,6,7,8 -MOVED 8000 n5; 5 x
    get 16000: 0,1,2,4,5,6,7 -MOVED 16000 n8; 8 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 8000: 1,5,6 2
    keys 8010: 1,5,6 1
    keys 16000: 2,7,8 2
    keys 16010: 2,7,8 1
    link: 1,2,4,6,7 up
    n0: 0,1,2,4,5,6,7,8 primary 0-5460
    n1: 0,1,2,4,5,6,7,8 replica of n5
    n2: 0,1,2,4,5,6,7,8 replica of n8
    n3: 0,1,2,4,5,6,7,8 replica of n0 fail
    n4: 0,1,2,4,5,6,7,8 replica of n0
    n5: 0,1,2,4,5,6,7,8 primary 5461-10922
    n6: 0,1,2,4,5,6,7,8 replica of n5
    n7: 0,1,2,4,5,6,7 replica of n8
    n8: 0,1,2,4,5,6,7,8 primary 10923-16383
    readonly 100: 0,4 x, [x x], [x x]; 1,2,5,6,7,8 -MOVED 100 n0
    readonly 8000: 0,2,4,7,8 -MOVED 8000 n5; 1,5,6 x, [x x], [x x]
    readonly 16000: 0,1,4,5,6 -MOVED 16000 n8; 2,7,8 x, [x x], [x x]
    state: 0,1,2,4,5,6,7,8 ok
- version: redis-8.8
  schedule: random-193 | 2,2,2 | stop 7; failover 5 force + insert; kill 6; kill 3 + insert; half 16000 2 0 ima + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8010: "5"
    acknowledged 8011: "5"
    acknowledged 8012: "5"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    acknowledged 16012: "2"
    epochs: 0,1,2,4,5,8 n0<n2<n5
    get 100: 0 x; 1,2,4,5,8 -MOVED 100 n0
    get 8000: 0,1,2,4,8 -MOVED 8000 n5; 5 x
    get 16000: 0,1,4,5,8 -MOVED 16000 n2; 2 -ASK 16000 n0, x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 112: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 8012: 1,5 1
    keys 16000: 0,2,8 1
    keys 16010: 2,8 1
    keys 16011: 2,8 1
    keys 16012: 2,8 1
    link: 1,4,8 up
    n0: 0,1,2,4,5,8 primary 0-5460
    n1: 0,1,2,4,5,8 replica of n5
    n2: 0,1,2,4,5,8 primary 10923-16383
    n3: 0,1,2,4,5,8 replica of n0 fail
    n4: 0,1,2,4,5,8 replica of n0
    n5: 0,1,2,4,5,8 primary 5461-10922
    n6: 0,1,2,4,5,8 replica of n5 fail
    n7: 0,1,2,4,5,8 replica of n2 fail
    n8: 0,1,2,4,5,8 replica of n2
    open: 0 [16000-<-n2]; 2 [16000->-n0]
    readonly 100: 0,4 x, [x x], [x x]; 1,2,5,8 -MOVED 100 n0
    readonly 8000: 0,2,4,8 -MOVED 8000 n5; 1,5 x, [x x], [x x]
    readonly 16000: 0 -MOVED 16000 n2, -MOVED 16000 n2, -TRYAGAIN Multiple keys request during rehashing of slot; 1,4,5 -MOVED 16000 n2; 2 -ASK 16000 n0, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 8 nil, [nil x], [nil x]
    replies: OK OK OK
    state: 0,1,2,4,5,8 ok
- version: redis-7.0
  schedule: random-192 | 1,1,1,1 | forget 6 7 + insert; stop 6 + insert; failover 7 force; kill 5; failover 3; start 5
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    epochs: 0,1,2,3,4,5,7 n0<n1<n2<n3
    get 100: 0 x; 1,2,3,4,5,7 -MOVED 100 n0
    get 8000: 0,2,3,4,5,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,5,7 -MOVED 16000 n3; 3 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    link: 4,5,7 up
    n0: 0,1,2,3,4,5,7 primary 0-4095
    n1: 0,1,2,3,4,5,7 primary 4096-8191
    n2: 0,1,2,3,4,5,7 primary 8192-12287
    n3: 0,1,2,3,4,5,7 primary 12288-16383
    n4: 0,1,2,3,4,5,7 replica of n0
    n5: 0,1,2,3,4,5,7 replica of n1
    n6: 0,1,2,3,4,5,7 replica of n2 fail
    n7: 0,1,2,3,4,5,7 replica of n3
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,7 -MOVED 100 n0
    readonly 8000: 0,2,3,4,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,2,4,5 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    state: 0,1,2,3,4,5,7 ok
- version: valkey-9.1
  schedule: random-192 | 2,1,1 | kill 2; partition 4,5 + insert; failover 5 + insert; start 2; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "6"
    acknowledged 16011: "6"
    epochs: 0,1,2,3,4,5,6 n0<n1<n6
    get 100: 0 x; 1,2,3,4,5,6 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,3,4,5 -MOVED 16000 n6; 6 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 8000: 1,3,5 2
    keys 8010: 1,3,5 1
    keys 8011: 1,3,5 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    keys 16011: 2,6 1
    link: 2,3,4,5 up
    n0: 0,1,2,3,4,5,6 primary 0-5460
    n1: 0,1,2,3,4,5,6 primary 5461-10922
    n2: 0,1,2,3,4,5,6 replica of n6
    n3: 0,1,2,3,4,5,6 replica of n1
    n4: 0,1,2,3,4,5,6 replica of n0
    n5: 0,1,2,3,4,5,6 replica of n1
    n6: 0,1,2,3,4,5,6 primary 10923-16383
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6 -MOVED 100 n0
    readonly 8000: 0,2,4,6 -MOVED 8000 n1; 1,3,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5 -MOVED 16000 n6; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6 ok
- version: redis-8.8
  schedule: random-191 | 2,2,2 | partition 3,4 + insert; heal; partition 7 + insert; kill 5; heal; kill 8
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4,6,7 n0<n1<n2
    get 100: 0 x; 1,2,3,4,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,6,7 -MOVED 16000 n2; 2 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 8000: 1,6 2
    keys 8010: 1,6 1
    keys 8011: 1,6 1
    keys 16000: 2,3,7 2
    keys 16010: 2,3,7 1
    keys 16011: 2,3,7 1
    link: 3,4,6,7 up
    n0: 0,1,2,3,4,6,7 primary 0-5460
    n1: 0,1,2,3,4,6,7 primary 5461-10922
    n2: 0,1,2,3,4,6,7 primary 10923-16383
    n3: 0,1,2,3,4,6,7 replica of n2
    n4: 0,1,2,3,4,6,7 replica of n0
    n5: 0,1,2,3,4,6,7 replica of n1 fail
    n6: 0,1,2,3,4,6,7 replica of n1
    n7: 0,1,2,3,4,6,7 replica of n2
    n8: 0,1,2,3,4,6,7 replica of n0 fail
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,6,7 -MOVED 100 n0
    readonly 8000: 0,2,3,4,7 -MOVED 8000 n1; 1,6 x, [x x], [x x]
    readonly 16000: 0,1,4,6 -MOVED 16000 n2; 2,3,7 x, [x x], [x x]
    state: 0,1,2,3,4,6,7 ok
- version: redis-8.8
  schedule: random-194 | 2,1,1 | half 100 0 1 imab + insert; failover 6; kill 4 + insert; half 16000 6 0 ima; stop 5 + insert; failover 2 force
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "6"
    acknowledged 16012: "6"
    epochs: 0,1,2,3,6 n0<n1<n2
    get 100: 0 -ASK 100 n1; 1,2,3,6 -MOVED 100 n0
    get 8000: 0,2,3,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,6 -MOVED 16000 n2; 2 nil, x
    keys 100: 1 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 112: 0,3 1
    keys 8000: 1 2
    keys 8010: 1 1
    keys 8011: 1 1
    keys 8012: 1 1
    keys 16000: 0,2,6 1
    keys 16010: 2,6 1
    keys 16011: 2,6 1
    keys 16012: 2,6 1
    link: 3,6 up
    n0: 0,1,2,3,6 primary 0-5460
    n1: 0,1,2,3,6 primary 5461-10922
    n2: 0,1,2,3,6 primary 10923-16383
    n3: 0,1,2,3,6 replica of n0
    n4: 0,1,2,3,6 replica of n0 fail
    n5: 0,1,2,3,6 replica of n1 fail
    n6: 0,1,2,3,6 replica of n2
    open: 0 [100->-n1] [16000-<-n6]; 1 [100-<-n0]
    readonly 100: 0 -ASK 100 n1; 1 -MOVED 100 n0, -MOVED 100 n0, [x x]; 2,6 -MOVED 100 n0; 3 nil, [nil nil], [nil nil]
    readonly 8000: 0,2,3,6 -MOVED 8000 n1; 1 x, [x x], [x x]
    readonly 16000: 0 -MOVED 16000 n2, -MOVED 16000 n2, -TRYAGAIN Multiple keys request during rehashing of slot; 1,3 -MOVED 16000 n2; 2,6 nil, [nil x], [nil x]
    replies: OK OK OK OK OK OK OK
    state: 0,1,2,3,6 ok
- version: valkey-9.1
  schedule: random-190 | 1,1,1 | partition 4 + insert; failover 3 force + insert; kill 3; heal; half 100 0 1 imabs + insert; add 6 2 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "3"
    acknowledged 112: "0"
    acknowledged 113: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "1"
    acknowledged 8013: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    acknowledged 16012: "2"
    acknowledged 16013: "2"
    epochs: 0,1,2,4,5,6 n2<n0<n1
    get 100: 0,2,4,5,6 -MOVED 100 n1; 1 x
    get 8000: 0,2,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,4,5,6 -MOVED 16000 n2; 2 x
    keys 100: 1,4 2
    keys 110: 0,5 1
    keys 111: 0,5 1
    keys 112: 0,5 1
    keys 113: 0,5 1
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 8012: 1,4 1
    keys 8013: 1,4 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    keys 16011: 2,6 1
    keys 16012: 2,6 1
    keys 16013: 2,6 1
    link: 4,5,6 up
    n0: 0,1,2,4,5,6 primary 0-99 101-5460
    n1: 0,1,2,4,5,6 primary 100 5461-10922
    n2: 0,1,2,4,5,6 primary 10923-16383
    n3: 0,1,2,5 primary fail; 4 replica of n0 fail; 6 replica of - fail
    n4: 0,1,2,4,5,6 replica of n1
    n5: 0,1,2,4,5,6 replica of n0
    n6: 0,1,2,4,5,6 replica of n2
    readonly 100: 0,2,5,6 -MOVED 100 n1; 1,4 x, [x x], [x x]
    readonly 8000: 0,2,5,6 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,4,5 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 0,1,2,4,5,6 ok
- version: redis-7.0
  schedule: random-195 | 2,1,1 | add 7 0; failover 7; restart 6
  outcome:
    epochs: 0,1,2,3,4,5,6,7 n1<n2<n7
    get 100: 0,1,2,3,4,5,6 -MOVED 100 n7; 7 x
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6,7 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4,7 2
    keys 8000: 1,5 2
    keys 16000: 2,6 2
    link: 0,3,4,5,6 up
    n0: 0,1,2,3,4,5,6,7 replica of n7
    n1: 0,1,2,3,4,5,6,7 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7 replica of n7
    n4: 0,1,2,3,4,5,6,7 replica of n7
    n5: 0,1,2,3,4,5,6,7 replica of n1
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,3,4,5,6,7 primary 0-5460
    readonly 100: 0,3,4,7 x, [x x], [x x]; 1,2,5,6 -MOVED 100 n7
    readonly 8000: 0,2,3,4,6,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,7 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7 ok
- version: redis-8.8
  schedule: random-198 | 2,1,1 | partition 0,1,2 + insert; heal; half 8000 1 2 m + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4,5,6 n0<n1<n2
    get 100: 0 x; 1,2,3,4,5,6 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 111: 0,3,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 2,6 2
    keys 16010: 2,6 1
    keys 16011: 2,6 1
    link: 3,4,5,6 up
    n0: 0,1,2,3,4,5,6 primary 0-5460
    n1: 0,1,2,3,4,5,6 primary 5461-10922
    n2: 0,1,2,3,4,5,6 primary 10923-16383
    n3: 0,1,2,3,4,5,6 replica of n0
    n4: 0,1,2,3,4,5,6 replica of n0
    n5: 0,1,2,3,4,5,6 replica of n1
    n6: 0,1,2,3,4,5,6 replica of n2
    open: 1 [8000->-n2]
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    replies: OK
    state: 0,1,2,3,4,5,6 ok
- version: valkey-9.1
  schedule: random-199 | 1,1,1,1 | failover 5 + insert; half 100 0 3 imabt; kill 5; failover 4 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "4"
    acknowledged 8010: "5"
    acknowledged 8011: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    epochs: 0,1,2,3,4,6,7 n2<n3<n1<n4
    get 100: 0,1,2,4,6,7 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,6,7 -MOVED 16000 n3; 3 x
    keys 100: 3,7 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 8000: 1 2
    keys 8010: 1 1
    keys 8011: 1 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    link: 0,6,7 up
    n0: 0,1,2,3,4,6,7 replica of n4
    n1: 0,1,2,3,4,6,7 primary 4096-8191
    n2: 0,1,2,3,4,6,7 primary 8192-12287
    n3: 0,1,2,3,4,6,7 primary 100 12288-16383
    n4: 0,1,2,3,4,6,7 primary 0-99 101-4095
    n5: 0,1,2,3,4,6,7 primary fail
    n6: 0,1,2,3,4,6,7 replica of n2
    n7: 0,1,2,3,4,6,7 replica of n3
    readonly 100: 0,1,2,4,6 -MOVED 100 n3; 3,7 x, [x x], [x x]
    readonly 8000: 0,2,3,4,6,7 -MOVED 8000 n1; 1 x, [x x], [x x]
    readonly 16000: 0,1,2,4,6 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 0,1,2,3,4,6,7 ok
- version: redis-8.8
  schedule: random-199 | 2,2,2 | failover 8; replicate 7 0 + insert; failover 7 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "7"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "8"
    acknowledged 16011: "8"
    epochs: 0,1,2,3,4,5,6,7,8 n1<n8<n7
    get 100: 0,1,2,3,4,5,6,8 -MOVED 100 n7; 7 x
    get 8000: 0,2,3,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,3,4,5,6,7 -MOVED 16000 n8; 8 x
    keys 100: 0,3,4,7 2
    keys 110: 0,3,4,7 1
    keys 111: 0,3,4,7 1
    keys 8000: 1,5,6 2
    keys 8010: 1,5,6 1
    keys 8011: 1,5,6 1
    keys 16000: 2,8 2
    keys 16010: 2,8 1
    keys 16011: 2,8 1
    link: 0,2,3,4,5,6 up
    n0: 0,1,2,3,4,5,6,7,8 replica of n7
    n1: 0,1,2,3,4,5,6,7,8 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7,8 replica of n8
    n3: 0,1,2,3,4,5,6,7,8 replica of n7
    n4: 0,1,2,3,4,5,6,7,8 replica of n7
    n5: 0,1,2,3,4,5,6,7,8 replica of n1
    n6: 0,1,2,3,4,5,6,7,8 replica of n1
    n7: 0,1,2,3,4,5,6,7,8 primary 0-5460
    n8: 0,1,2,3,4,5,6,7,8 primary 10923-16383
    readonly 100: 0,3,4,7 x, [x x], [x x]; 1,2,5,6,8 -MOVED 100 n7
    readonly 8000: 0,2,3,4,7,8 -MOVED 8000 n1; 1,5,6 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,6,7 -MOVED 16000 n8; 2,8 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8 ok
- version: redis-8.8
  schedule: random-196 | 1,1,1,1 | partition 3 + insert; kill 1; half 100 0 7 m; failover 4 takeover + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "4"
    acknowledged 8010: "1"
    acknowledged 8011: "5"
    acknowledged 16010: "3"
    acknowledged 16011: "7"
    epochs: 0,2,4,5,6,7 n2<n7<n5<n4; 3 n0<n1<n2<n3
    get 100: 0,2,5,6,7 -MOVED 100 n4; 3 -CLUSTERDOWN The cluster is down; 4 x
    get 8000: 0,2,4,6,7 -MOVED 8000 n5; 3 -CLUSTERDOWN The cluster is down; 5 x
    get 16000: 0,2,4,5,6 -MOVED 16000 n7; 3 -CLUSTERDOWN The cluster is down; 7 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 8000: 5 2
    keys 8010: 5 1
    keys 8011: 5 1
    keys 16000: 3,7 2
    keys 16010: 3 1
    keys 16011: 7 1
    link: 0,6 up
    n0: 0,2,4,5,6,7 replica of n4; 3 primary 0-4095 fail?
    n1: 0,2,4,5,6,7 primary fail; 3 primary 4096-8191 fail?
    n2: 0,2,4,5,6,7 primary 8192-12287; 3 primary 8192-12287 fail?
    n3: 0,2,4,5,6,7 primary fail; 3 primary 12288-16383
    n4: 0,2,4,5,6,7 primary 0-4095; 3 replica of n0 fail?
    n5: 0,2,4,5,6,7 primary 4096-8191; 3 replica of n1 fail?
    n6: 0,2,4,5,6,7 replica of n2; 3 replica of n2 fail?
    n7: 0,2,4,5,6,7 primary 12288-16383; 3 replica of n3 fail?
    readonly 100: 0,4 x, [x x], [x x]; 2,5,6,7 -MOVED 100 n4; 3 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,2,4,6,7 -MOVED 8000 n5; 3 -CLUSTERDOWN The cluster is down; 5 x, [x x], [x x]
    readonly 16000: 0,2,4,5,6 -MOVED 16000 n7; 3 -CLUSTERDOWN The cluster is down; 7 x, [x x], [x x]
    replies: OK
    state: 0,2,4,5,6,7 ok; 3 fail
- version: redis-8.8
  schedule: random-197 | 1,1,1 | partition 1 + insert; failover 3; kill 2 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "3"
    acknowledged 8010: "1"
    acknowledged 8011: "4"
    acknowledged 16010: "2"
    epochs: 0,1,3,4,5 n4<n3<n5
    get 100: 0,1,4,5 -MOVED 100 n3; 3 x
    get 8000: 0,1,3,5 -MOVED 8000 n4; 4 x
    get 16000: 0,1,3,4 -MOVED 16000 n5; 5 x
    keys 100: 0,3 2
    keys 110: 0,3 1
    keys 111: 0,3 1
    keys 8000: 1,4 2
    keys 8011: 1,4 1
    keys 16000: 5 2
    keys 16010: 5 1
    link: 0,1 up
    n0: 0,1,3,4,5 replica of n3
    n1: 0,1,3,4,5 replica of n4
    n2: 0,1,3,4,5 primary fail
    n3: 0,1,3,4,5 primary 0-5460
    n4: 0,1,3,4,5 primary 5461-10922
    n5: 0,1,3,4,5 primary 10923-16383
    readonly 100: 0,3 x, [x x], [x x]; 1,4,5 -MOVED 100 n3
    readonly 8000: 0,3,5 -MOVED 8000 n4; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n5; 5 x, [x x], [x x]
    state: 0,1,3,4,5 ok
- version: redis-7.0
  schedule: random-196 | 2,2,2 | partition 1,4,6 + insert; kill 4; stop 2; half 16000 8 5 i; kill 3
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,5,7,8 n0<n5<n8; 1,6 n0<n1<n2
    get 100: 0 x; 1,6 -CLUSTERDOWN The cluster is down; 5,7,8 -MOVED 100 n0
    get 8000: 0,7,8 -MOVED 8000 n5; 1,6 -CLUSTERDOWN The cluster is down; 5 x
    get 16000: 0,5,7 -MOVED 16000 n8; 1,6 -CLUSTERDOWN The cluster is down; 8 x
    keys 100: 0 2
    keys 110: 0 1
    keys 8000: 1,5,6,7 2
    keys 8010: 1,6 1
    keys 16000: 8 2
    keys 16010: 8 1
    link: 6,7 up
    n0: 0,5,7,8 primary 0-5460; 1,6 primary 0-5460 fail?
    n1: 0,5,7,8 primary fail; 1,6 primary 5461-10922
    n2: 0,5,7,8 primary fail; 1,6 primary 10923-16383 fail?
    n3: 0,5,7,8 replica of n0 fail; 1,6 replica of n0 fail?
    n4: 0,5,7,8 replica of n0 fail; 1,6 replica of n0 fail?
    n5: 0,5,7,8 primary 5461-10922; 1,6 replica of n1 fail?
    n6: 0,5,7,8 replica of n1 fail; 1,6 replica of n1
    n7: 0,5,7,8 replica of n5; 1,6 replica of n2 fail?
    n8: 0,5,7,8 primary 10923-16383; 1,6 replica of n2 fail?
    open: 5 [16000-<-n8]
    readonly 100: 0 x, [x x], [x x]; 1,6 -CLUSTERDOWN The cluster is down; 5,7,8 -MOVED 100 n0
    readonly 8000: 0,8 -MOVED 8000 n5; 1,6 -CLUSTERDOWN The cluster is down; 5,7 x, [x x], [x x]
    readonly 16000: 0,7 -MOVED 16000 n8; 1,6 -CLUSTERDOWN The cluster is down; 5 -MOVED 16000 n8, -MOVED 16000 n8, -TRYAGAIN Multiple keys request during rehashing of slot; 8 x, [x x], [x x]
    replies: OK
    state: 0,5,7,8 ok; 1,6 fail
- version: redis-7.0
  schedule: random-197 | 1,1,1,1 | failover 4 force; stop 2 + insert; restart 4; cont 2 + insert; kill 0
  outcome:
    acknowledged 110: "4"
    acknowledged 111: "4"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "3"
    epochs: 1,2,3,4,5,6,7 n1<n3<n4<n6
    get 100: 1,2,3,5,6,7 -MOVED 100 n4; 4 nil
    get 8000: 1 x; 2,3,4,5,6,7 -MOVED 8000 n1
    get 16000: 1,2,4,5,6,7 -MOVED 16000 n3; 3 x
    keys 111: 4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    link: 2,5,7 up
    n0: 1,2,3,4,5,6,7 replica of n4 fail
    n1: 1,2,3,4,5,6,7 primary 4096-8191
    n2: 1,2,3,4,5,6,7 replica of n6
    n3: 1,2,3,4,5,6,7 primary 12288-16383
    n4: 1,2,3,4,5,6,7 primary 0-4095
    n5: 1,2,3,4,5,6,7 replica of n1
    n6: 1,2,3,4,5,6,7 primary 8192-12287
    n7: 1,2,3,4,5,6,7 replica of n3
    readonly 100: 1,2,3,5,6,7 -MOVED 100 n4; 4 nil, [nil nil], [nil nil]
    readonly 8000: 1,5 x, [x x], [x x]; 2,3,4,6,7 -MOVED 8000 n1
    readonly 16000: 1,2,4,5,6 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    state: 1,2,3,4,5,6,7 ok
- version: redis-7.0
  schedule: random-198 | 1,1,1 | kill 2 + insert; kill 3 + insert; kill 0; partition 1,5 + insert; failover 4 takeover + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16011: "5"
    epochs: 1,5 n0<n1<n5; 4 n0<n5<n4
    get 100: 1,4,5 -CLUSTERDOWN The cluster is down
    get 8000: 1,4,5 -CLUSTERDOWN The cluster is down
    get 16000: 1,4,5 -CLUSTERDOWN The cluster is down
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 8011: 1,4 1
    keys 16000: 5 2
    keys 16011: 5 1
    n0: 1,4,5 primary 0-5460 fail
    n1: 1,5 primary 5461-10922; 4 primary fail?
    n2: 1,4,5 primary fail
    n3: 1,4,5 replica of n0 fail
    n4: 1,5 replica of n1 fail; 4 primary 5461-10922
    n5: 1,5 primary 10923-16383; 4 primary 10923-16383 fail?
    readonly 100: 1,4,5 -CLUSTERDOWN The cluster is down
    readonly 8000: 1,4,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 1,4,5 -CLUSTERDOWN The cluster is down
    state: 1,4,5 fail
- version: valkey-9.1
  schedule: random-198 | 2,2,2 | failover 3 + insert; partition 3,7 + insert; heal; failover 7 takeover
  outcome:
    acknowledged 110: "3"
    acknowledged 111: "3"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "2"
    acknowledged 16011: "2"
    epochs: 0,1,2,3,4,5,6,7,8 n1<n0<n7
    get 100: 0 x; 1,2,3,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,3,4,5,6,8 -MOVED 16000 n7; 7 x
    keys 100: 0,3,4 2
    keys 110: 0,3,4 1
    keys 8000: 1,5,6 2
    keys 8010: 1,5,6 1
    keys 8011: 1,5,6 1
    keys 16000: 2,7,8 2
    keys 16010: 2,7,8 1
    keys 16011: 2,7,8 1
    link: 2,3,4,5,6,8 up
    n0: 0,1,2,3,4,5,6,7,8 primary 0-5460
    n1: 0,1,2,3,4,5,6,7,8 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7,8 replica of n7
    n3: 0,1,2,3,4,5,6,7,8 replica of n0
    n4: 0,1,2,3,4,5,6,7,8 replica of n0
    n5: 0,1,2,3,4,5,6,7,8 replica of n1
    n6: 0,1,2,3,4,5,6,7,8 replica of n1
    n7: 0,1,2,3,4,5,6,7,8 primary 10923-16383
    n8: 0,1,2,3,4,5,6,7,8 replica of n7
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6,7,8 -MOVED 100 n0
    readonly 8000: 0,2,3,4,7,8 -MOVED 8000 n1; 1,5,6 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,6 -MOVED 16000 n7; 2,7,8 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8 ok
- version: redis-8.8
  schedule: random-195 | 1,1,1,1 | failover 7 + insert; partition 5,7 + insert; heal; failover 5 takeover + insert; partition 2 + insert
  outcome:
    acknowledged 110: "0"
    acknowledged 111: "0"
    acknowledged 112: "0"
    acknowledged 113: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 8012: "5"
    acknowledged 8013: "5"
    acknowledged 16010: "7"
    acknowledged 16011: "7"
    acknowledged 16012: "3"
    acknowledged 16013: "3"
    epochs: 0,1,3,4,5,6,7 n0<n3<n5<n6; 2 n0<n2<n3<n5
    get 100: 0 x; 1,3,4,5,6,7 -MOVED 100 n0; 2 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,3,4,6,7 -MOVED 8000 n5; 2 -CLUSTERDOWN The cluster is down; 5 x
    get 16000: 0,1,4,5,6,7 -MOVED 16000 n3; 2 -CLUSTERDOWN The cluster is down; 3 x
    keys 100: 0,4 2
    keys 110: 0,4 1
    keys 111: 0,4 1
    keys 112: 0,4 1
    keys 113: 0,4 1
    keys 8000: 1,5 2
    keys 8010: 1,5 1
    keys 8011: 1,5 1
    keys 8012: 1,5 1
    keys 8013: 1,5 1
    keys 16000: 3,7 2
    keys 16010: 3,7 1
    keys 16012: 3,7 1
    keys 16013: 3,7 1
    link: 1,4,7 up
    n0: 0,1,3,4,5,6,7 primary 0-4095; 2 primary 0-4095 fail?
    n1: 0,1,3,4,5,6,7 replica of n5; 2 replica of n5 fail?
    n2: 0,1,3,4,5,6,7 primary fail; 2 primary 8192-12287
    n3: 0,1,3,4,5,6,7 primary 12288-16383; 2 primary 12288-16383 fail?
    n4: 0,1,3,4,5,6,7 replica of n0; 2 replica of n0 fail?
    n5: 0,1,3,4,5,6,7 primary 4096-8191; 2 primary 4096-8191 fail?
    n6: 0,1,3,4,5,6,7 primary 8192-12287; 2 replica of n2 fail?
    n7: 0,1,3,4,5,6,7 replica of n3; 2 replica of n3 fail?
    readonly 100: 0,4 x, [x x], [x x]; 1,3,5,6,7 -MOVED 100 n0; 2 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,3,4,6,7 -MOVED 8000 n5; 1,5 x, [x x], [x x]; 2 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,4,5,6 -MOVED 16000 n3; 2 -CLUSTERDOWN The cluster is down; 3,7 x, [x x], [x x]
    state: 0,1,3,4,5,6,7 ok; 2 fail
- version: valkey-9.1
  schedule: random-197 | 1,1,1,1 | add 8; partition 2,4,7 + insert; half 100 0 8 ima; stop 1
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "3"
    epochs: 0,3,5,6,8 n0<n3<n6<n5; 2,4,7 n0<n1<n2<n3
    get 100: 0 x; 2,4,7 -CLUSTERDOWN The cluster is down; 3,5,6,8 -MOVED 100 n0
    get 8000: 0,3,6,8 -MOVED 8000 n5; 2,4,7 -CLUSTERDOWN The cluster is down; 5 x
    get 16000: 0,5,6,8 -MOVED 16000 n3; 2,4,7 -CLUSTERDOWN The cluster is down; 3 x
    keys 100: 0,4 2
    keys 110: 0 1
    keys 8000: 5 2
    keys 8010: 5 1
    keys 16000: 3,7 2
    keys 16010: 3 1
    link: 4,7 up
    n0: 0,3,5,6,8 primary 0-4095; 2,4,7 primary 0-4095 fail?
    n1: 0,3,5,6,8 primary fail; 2,4,7 primary 4096-8191 fail?
    n2: 0,3,5,6,8 primary fail; 2,4,7 primary 8192-12287
    n3: 0,3,5,6,8 primary 12288-16383; 2,4,7 primary 12288-16383 fail?
    n4: 0,3,5,6,8 replica of n0 fail; 2,4,7 replica of n0
    n5: 0,3,5,6,8 primary 4096-8191; 2,4,7 replica of n1 fail?
    n6: 0,3,5,6,8 primary 8192-12287; 2,4,7 replica of n2 fail?
    n7: 0,3,5,6,8 replica of n3 fail; 2,4,7 replica of n3
    n8: 0,3,5,6,8 primary; 2,4,7 primary fail?
    open: 8 [100-<-n0]
    readonly 100: 0 x, [x x], [x x]; 2,4,7 -CLUSTERDOWN The cluster is down; 3,5,6 -MOVED 100 n0; 8 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 8000: 0,3,6,8 -MOVED 8000 n5; 2,4,7 -CLUSTERDOWN The cluster is down; 5 x, [x x], [x x]
    readonly 16000: 0,5,6,8 -MOVED 16000 n3; 2,4,7 -CLUSTERDOWN The cluster is down; 3 x, [x x], [x x]
    replies: OK -NOREPLICAS
    state: 0,3,5,6,8 ok; 2,4,7 fail
- version: redis-7.0
  schedule: random-199 | 1,1,1 | stop 0; half 100 3 1 imabs; failover 4 takeover; forget 2,3,4,5 1; stop 4; kill 2 + insert
  outcome:
    epochs: 1,3,5 n2<n3<n4
    get 100: 1,5 -CLUSTERDOWN The cluster is down; 3 -CLUSTERDOWN Hash slot not served
    get 8000: 1,3,5 -CLUSTERDOWN The cluster is down
    get 16000: 1,3,5 -CLUSTERDOWN The cluster is down
    keys 100: 1 2
    keys 8000: 1 2
    keys 16000: 5 2
    link: 1 up; 5 down
    n0: 1,3,5 primary fail
    n1: 1 replica of n4
    n2: 1,3,5 primary 10923-16383 fail?
    n3: 1,5 primary 0-5460; 3 primary 0-99 101-5460
    n4: 1,3,5 primary 5461-10922 fail
    n5: 1,3,5 replica of n2
    readonly 100: 1,5 -CLUSTERDOWN The cluster is down; 3 -CLUSTERDOWN Hash slot not served
    readonly 8000: 1,3,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 1,3,5 -CLUSTERDOWN The cluster is down
    replies: OK OK OK OK OK
    state: 1,3,5 fail
- version: valkey-9.1
  schedule: random-195 | 2,2,2 | failover 6 takeover; half 100 0 6 imabts; forget 4 6 + insert; restart 2; partition 3,8 + insert
  unsettled: true
  outcome:
    acknowledged 8010: "6"
    acknowledged 8011: "6"
    epochs: 0,2,3,4,7,8 n0<n2; 1,5,6 n0<n2<n6
    get 100: 0,2,3,4,7,8 -CLUSTERDOWN Hash slot not served; 1,5 -MOVED 100 n6; 6 x
    get 8000: 0,2,3,4,7,8 -CLUSTERDOWN Hash slot not served; 1,5 -MOVED 8000 n6; 6 x
    get 16000: 0,2,3,4,7,8 -CLUSTERDOWN The cluster is down; 1,5,6 -MOVED 16000 n2
    keys 100: 1,5,6 2
    keys 8000: 1,5,6 2
    keys 8010: 1,5,6 1
    keys 8011: 1,5,6 1
    link: 1,3,4,5,7,8 up
    n0: 0,1,2,4,5,6,7 primary 0-99 101-5460; 3,8 primary 0-99 101-5460 fail?
    n1: 0,2,4,7 replica of -; 1,5,6 replica of n6; 3,8 replica of - fail?
    n2: 0,1,2,4,5,6,7 primary 10923-16383; 3,8 primary 10923-16383 fail?
    n3: 0,1,2,4,5,6,7 replica of n0 fail; 3,8 replica of n0
    n4: 0,1,2,4,5,6,7 replica of n0; 3,8 replica of n0 fail?
    n5: 0,2,4,7 replica of -; 1,5,6 replica of n6; 3,8 replica of - fail?
    n6: 1,5,6 primary 100 5461-10922
    n7: 0,1,2,4,5,6,7 replica of n2; 3,8 replica of n2 fail?
    n8: 0,1,2,4,5,6,7 replica of n2 fail; 3,8 replica of n2
    readonly 100: 0,2,3,4,7,8 -CLUSTERDOWN Hash slot not served; 1,5,6 x, [x x], [x x]
    readonly 8000: 0,2,3,4,7,8 -CLUSTERDOWN Hash slot not served; 1,5,6 x, [x x], [x x]
    readonly 16000: 0,2,3,4,7,8 -CLUSTERDOWN The cluster is down; 1,5,6 -MOVED 16000 n2
    replies: OK OK OK OK OK OK
    state: 0,2,3,4,7,8 fail; 1,5,6 ok
- version: valkey-9.1
  schedule: random-196 | 1,1,1,1 | half 8000 1 2 ima; failover 6; restart 0 + insert; failover 7 takeover + insert; half 16000 7 1 ima; kill 1
  outcome:
    acknowledged 111: "0"
    acknowledged 8010: "1"
    acknowledged 8011: "1"
    acknowledged 16010: "3"
    acknowledged 16011: "7"
    epochs: 0,2,3,4,5,6,7 n0<n6<n7<n5
    get 100: 0 nil; 2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,6,7 -MOVED 8000 n5; 5 -ASK 8000 n6, x
    get 16000: 0,2,3,4,5,6 -MOVED 16000 n7; 7 -ASK 16000 n5, x
    keys 111: 0,4 1
    keys 8000: 2,5,6 1
    keys 8010: 5 1
    keys 8011: 5 1
    keys 16000: 3,5,7 1
    keys 16010: 3,7 1
    keys 16011: 3,7 1
    link: 2,3,4 up
    n0: 0,2,3,4,5,6,7 primary 0-4095
    n1: 0,2,3,4,5,6,7 primary fail
    n2: 0,2,3,4,5,6,7 replica of n6
    n3: 0,2,3,4,5,6,7 replica of n7
    n4: 0,2,3,4,5,6,7 replica of n0
    n5: 0,2,3,4,5,6,7 primary 4096-8191
    n6: 0,2,3,4,5,6,7 primary 8192-12287
    n7: 0,2,3,4,5,6,7 primary 12288-16383
    open: 2,6 [8000-<-n5]; 3,7 [16000->-n5]; 5 [16000-<-n7] [8000->-n6]
    readonly 100: 0,4 nil, [nil nil], [nil nil]; 2,3,5,6,7 -MOVED 100 n0
    readonly 8000: 0,3,4,7 -MOVED 8000 n5; 2,6 -MOVED 8000 n5, -MOVED 8000 n5, -TRYAGAIN Multiple keys request during rehashing of slot; 5 -ASK 8000 n6, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 16000: 0,2,4,6 -MOVED 16000 n7; 3,7 -ASK 16000 n5, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 5 -MOVED 16000 n7, -MOVED 16000 n7, -TRYAGAIN Multiple keys request during rehashing of slot
    replies: OK OK OK OK OK OK
    state: 0,2,3,4,5,6,7 ok
