- version: valkey-9.1
  schedule: atomic-last-slot | 1,1,1,1 allow_replica_migration=false slots=0-99,101-5460/5461-10922/10923-16383/100-100 | move 100 3 0 atomic
  outcome:
    epochs: 0,1,2,3,4,5,6,7 n1<n2<n0
    get 100: 0 x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6,7 -MOVED 16000 n2; 2 x
    keys 100: 0,4 2
    keys 8000: 1,5 2
    keys 16000: 2,6 2
    link: 4,5,6,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-5460
    n1: 0,1,2,3,4,5,6,7 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7 primary
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 replica of n1
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,3,4,5,6,7 replica of n3
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6,7 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,7 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7 ok
- version: redis-7.0
  schedule: two-replicas-down | 1,1,1,1,1 | kill 5 + kill 6
  outcome:
    epochs: 0,1,2,3,4,7,8,9 n0<n1<n2<n3<n4
    get 100: 0 x; 1,2,3,4,7,8,9 -MOVED 100 n0
    get 8000: 0,1,3,4,7,8,9 -MOVED 8000 n2; 2 x
    get 16000: 0,1,2,3,7,8,9 -MOVED 16000 n4; 4 x
    keys 100: 0 2
    keys 8000: 2,7 2
    keys 16000: 4,9 2
    link: 7,8,9 up
    n0: 0,1,2,3,4,7,8,9 primary 0-3276
    n1: 0,1,2,3,4,7,8,9 primary 3277-6553
    n2: 0,1,2,3,4,7,8,9 primary 6554-9829
    n3: 0,1,2,3,4,7,8,9 primary 9830-13106
    n4: 0,1,2,3,4,7,8,9 primary 13107-16383
    n5: 0,1,2,3,4,7,8,9 replica of n0 fail
    n6: 0,1,2,3,4,7,8,9 replica of n1 fail
    n7: 0,1,2,3,4,7,8,9 replica of n2
    n8: 0,1,2,3,4,7,8,9 replica of n3
    n9: 0,1,2,3,4,7,8,9 replica of n4
    readonly 100: 0 x, [x x], [x x]; 1,2,3,4,7,8,9 -MOVED 100 n0
    readonly 8000: 0,1,3,4,8,9 -MOVED 8000 n2; 2,7 x, [x x], [x x]
    readonly 16000: 0,1,2,3,7,8 -MOVED 16000 n4; 4,9 x, [x x], [x x]
    state: 0,1,2,3,4,7,8,9 ok
- version: redis-7.0
  schedule: lone-primary-fails-replica | 1 | stop 1
  outcome:
    epochs: 0 n0
    get 100: 0 x
    get 8000: 0 x
    get 16000: 0 x
    keys 100: 0 2
    keys 8000: 0 2
    keys 16000: 0 2
    n0: 0 primary 0-16383
    n1: 0 replica of n0 fail?
    readonly 100: 0 x, [x x], [x x]
    readonly 8000: 0 x, [x x], [x x]
    readonly 16000: 0 x, [x x], [x x]
    state: 0 ok
- version: redis-7.0
  schedule: no-quorum-stays-pfail | 1,0 | stop 2 + stop 1
  outcome:
    epochs: 0 n0<n1
    get 100: 0 -CLUSTERDOWN The cluster is down
    get 8000: 0 -CLUSTERDOWN The cluster is down
    get 16000: 0 -CLUSTERDOWN The cluster is down
    keys 100: 0 2
    keys 8000: 0 2
    n0: 0 primary 0-8191
    n1: 0 primary 8192-16383 fail?
    n2: 0 replica of n0 fail?
    readonly 100: 0 -CLUSTERDOWN The cluster is down
    readonly 8000: 0 -CLUSTERDOWN The cluster is down
    readonly 16000: 0 -CLUSTERDOWN The cluster is down
    state: 0 fail
- version: redis-7.0
  schedule: manual-failover-needs-primary | 1,1,1 replica_no_failover=true | stop 0 + failover 3
  outcome:
    epochs: 1,2,3,4,5 n0<n1<n2
    get 100: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    get 8000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    get 16000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    keys 100: 3 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 3,4,5 up
    n0: 1,2,3,4,5 primary 0-5460 fail nofailover
    n1: 1,2,3,4,5 primary 5461-10922 nofailover
    n2: 1,2,3,4,5 primary 10923-16383 nofailover
    n3: 1,2,3,4,5 replica of n0 nofailover
    n4: 1,2,3,4,5 replica of n1 nofailover
    n5: 1,2,3,4,5 replica of n2 nofailover
    readonly 100: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 8000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    state: 1,2,3,4,5 fail
- version: redis-7.0
  schedule: basic-failover | 1,1,1,1,1 | stop 0; cont 0
  outcome:
    epochs: 0,1,2,3,4,5,6,7,8,9 n1<n2<n3<n4<n5
    get 100: 0,1,2,3,4,6,7,8,9 -MOVED 100 n5; 5 x
    get 8000: 0,1,3,4,5,6,7,8,9 -MOVED 8000 n2; 2 x
    get 16000: 0,1,2,3,5,6,7,8,9 -MOVED 16000 n4; 4 x
    keys 100: 0,5 2
    keys 8000: 2,7 2
    keys 16000: 4,9 2
    link: 0,6,7,8,9 up
    n0: 0,1,2,3,4,5,6,7,8,9 replica of n5
    n1: 0,1,2,3,4,5,6,7,8,9 primary 3277-6553
    n2: 0,1,2,3,4,5,6,7,8,9 primary 6554-9829
    n3: 0,1,2,3,4,5,6,7,8,9 primary 9830-13106
    n4: 0,1,2,3,4,5,6,7,8,9 primary 13107-16383
    n5: 0,1,2,3,4,5,6,7,8,9 primary 0-3276
    n6: 0,1,2,3,4,5,6,7,8,9 replica of n1
    n7: 0,1,2,3,4,5,6,7,8,9 replica of n2
    n8: 0,1,2,3,4,5,6,7,8,9 replica of n3
    n9: 0,1,2,3,4,5,6,7,8,9 replica of n4
    readonly 100: 0,5 x, [x x], [x x]; 1,2,3,4,6,7,8,9 -MOVED 100 n5
    readonly 8000: 0,1,3,4,5,6,8,9 -MOVED 8000 n2; 2,7 x, [x x], [x x]
    readonly 16000: 0,1,2,3,5,6,7,8 -MOVED 16000 n4; 4,9 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8,9 ok
- version: redis-7.0
  schedule: no-failover-option | 1,1,1 replica_no_failover=true | stop 0
  outcome:
    epochs: 1,2,3,4,5 n0<n1<n2
    get 100: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    get 8000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    get 16000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    keys 100: 3 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 3,4,5 up
    n0: 1,2,3,4,5 primary 0-5460 fail nofailover
    n1: 1,2,3,4,5 primary 5461-10922 nofailover
    n2: 1,2,3,4,5 primary 10923-16383 nofailover
    n3: 1,2,3,4,5 replica of n0 nofailover
    n4: 1,2,3,4,5 replica of n1 nofailover
    n5: 1,2,3,4,5 replica of n2 nofailover
    readonly 100: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 8000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    state: 1,2,3,4,5 fail
- version: redis-7.0
  schedule: orphan-gets-replica | 2,2,0,1 | kill 8
  outcome:
    epochs: 0,1,2,3,4,5,6,7 n0<n1<n2<n3
    get 100: 0 x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,5,6,7 -MOVED 16000 n3; 3 x
    keys 100: 0,4 2
    keys 8000: 1,6,7 2
    keys 16000: 3,5 2
    link: 4,5,6,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-4095
    n1: 0,1,2,3,4,5,6,7 primary 4096-8191
    n2: 0,1,2,3,4,5,6,7 primary 8192-12287
    n3: 0,1,2,3,4,5,6,7 primary 12288-16383
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 replica of n3
    n6: 0,1,2,3,4,5,6,7 replica of n1
    n7: 0,1,2,3,4,5,6,7 replica of n1
    n8: 0,1,2,3,4,5,6,7 replica of n3 fail
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6,7 -MOVED 100 n0
    readonly 8000: 0,2,3,4,5 -MOVED 8000 n1; 1,6,7 x, [x x], [x x]
    readonly 16000: 0,1,2,4,6,7 -MOVED 16000 n3; 3,5 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7 ok
- version: redis-7.0
  schedule: emptied-primary-turns-replica | 1,1,1,2 slots=0-99,101-5460/5461-10922/10923-16383/100-100 | move 100 3 0
  outcome:
    epochs: 0,1,2,3,4,5,6,7,8 n1<n2<n0
    get 100: 0 x; 1,2,3,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4,7,8 2
    keys 8000: 1,5 2
    keys 16000: 2,6 2
    link: 3,4,5,6,7,8 up
    n0: 0,1,2,3,4,5,6,7,8 primary 0-5460
    n1: 0,1,2,3,4,5,6,7,8 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7,8 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7,8 replica of n0
    n4: 0,1,2,3,4,5,6,7,8 replica of n0
    n5: 0,1,2,3,4,5,6,7,8 replica of n1
    n6: 0,1,2,3,4,5,6,7,8 replica of n2
    n7: 0,1,2,3,4,5,6,7,8 replica of n0
    n8: 0,1,2,3,4,5,6,7,8 replica of n0
    readonly 100: 0,3,4,7,8 x, [x x], [x x]; 1,2,5,6 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6,7,8 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,7,8 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8 ok
- version: redis-7.0
  schedule: forced-failover | 1,1,1 replica_no_failover=true | stop 0 + failover 3 force; cont 0
  outcome:
    epochs: 0,1,2,3,4,5 n1<n2<n3
    get 100: 0,1,2,4,5 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 0,4,5 up
    n0: 0,1,2,3,4,5 replica of n3 nofailover
    n1: 0,1,2,3,4,5 primary 5461-10922 nofailover
    n2: 0,1,2,3,4,5 primary 10923-16383 nofailover
    n3: 0,1,2,3,4,5 primary 0-5460 nofailover
    n4: 0,1,2,3,4,5 replica of n1 nofailover
    n5: 0,1,2,3,4,5 replica of n2 nofailover
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n3
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    state: 0,1,2,3,4,5 ok
- version: redis-7.0
  schedule: two-failovers-in-a-shard | 2,1,1 | stop 0; stop 3; cont 0 + cont 3
  outcome:
    epochs: 0,1,2,3,4,5,6 n1<n2<n4
    get 100: 0,1,2,3,5,6 -MOVED 100 n4; 4 x
    get 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4 2
    keys 8000: 1,5 2
    keys 16000: 2,6 2
    link: 0,3,5,6 up
    n0: 0,1,2,3,4,5,6 replica of n4
    n1: 0,1,2,3,4,5,6 primary 5461-10922
    n2: 0,1,2,3,4,5,6 primary 10923-16383
    n3: 0,1,2,3,4,5,6 replica of n4
    n4: 0,1,2,3,4,5,6 primary 0-5460
    n5: 0,1,2,3,4,5,6 replica of n1
    n6: 0,1,2,3,4,5,6 replica of n2
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6 -MOVED 100 n4
    readonly 8000: 0,2,3,4,6 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6 ok
- version: redis-7.0
  schedule: promoted-orphan-gets-replica | 2,1,2 | kill 6; kill 2
  outcome:
    epochs: 0,1,3,4,5,7 n0<n1<n7
    get 100: 0 x; 1,3,4,5,7 -MOVED 100 n0
    get 8000: 0,3,4,5,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n7; 7 x
    keys 100: 0,4 2
    keys 8000: 1,5 2
    keys 16000: 3,7 2
    link: 3,4,5 up
    n0: 0,1,3,4,5,7 primary 0-5460
    n1: 0,1,3,4,5,7 primary 5461-10922
    n2: 0,1,3,4,5,7 primary fail
    n3: 0,1,3,4,5,7 replica of n7
    n4: 0,1,3,4,5,7 replica of n0
    n5: 0,1,3,4,5,7 replica of n1
    n6: 0,1,3,4,5,7 replica of n2 fail
    n7: 0,1,3,4,5,7 primary 10923-16383
    readonly 100: 0,4 x, [x x], [x x]; 1,3,5,7 -MOVED 100 n0
    readonly 8000: 0,3,4,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,4,5 -MOVED 16000 n7; 3,7 x, [x x], [x x]
    state: 0,1,3,4,5,7 ok
- version: redis-7.0
  schedule: stale-primary-is-updated | 1,1,1,1,1 | kill 0; kill 5; start 0
  outcome:
    epochs: 0,1,2,3,4,6,7,8,9 n1<n2<n3<n4<n5
    get 100: 0,1,2,3,4,6,7,8,9 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,3,4,6,7,8,9 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,3,4,6,7,8,9 -CLUSTERDOWN The cluster is down
    keys 8000: 2,7 2
    keys 16000: 4,9 2
    link: 0 down; 6,7,8,9 up
    n0: 0,1,2,3,4,6,7,8,9 replica of n5
    n1: 0,1,2,3,4,6,7,8,9 primary 3277-6553
    n2: 0,1,2,3,4,6,7,8,9 primary 6554-9829
    n3: 0,1,2,3,4,6,7,8,9 primary 9830-13106
    n4: 0,1,2,3,4,6,7,8,9 primary 13107-16383
    n5: 0,1,2,3,4,6,7,8,9 primary 0-3276 fail
    n6: 0,1,2,3,4,6,7,8,9 replica of n1
    n7: 0,1,2,3,4,6,7,8,9 replica of n2
    n8: 0,1,2,3,4,6,7,8,9 replica of n3
    n9: 0,1,2,3,4,6,7,8,9 replica of n4
    readonly 100: 0,1,2,3,4,6,7,8,9 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,2,3,4,6,7,8,9 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,3,4,6,7,8,9 -CLUSTERDOWN The cluster is down
    state: 0,1,2,3,4,6,7,8,9 fail
- version: redis-7.0
  schedule: shard-down-and-back | 1,1,1,1,1 | kill 5 + kill 6; kill 0; cmd 1 GET foo; start 0
  outcome:
    epochs: 0,1,2,3,4,7,8,9 n0<n1<n2<n3<n4
    get 100: 0 nil; 1,2,3,4,7,8,9 -MOVED 100 n0
    get 8000: 0,1,3,4,7,8,9 -MOVED 8000 n2; 2 x
    get 16000: 0,1,2,3,7,8,9 -MOVED 16000 n4; 4 x
    keys 8000: 2,7 2
    keys 16000: 4,9 2
    link: 7,8,9 up
    n0: 0,1,2,3,4,7,8,9 primary 0-3276
    n1: 0,1,2,3,4,7,8,9 primary 3277-6553
    n2: 0,1,2,3,4,7,8,9 primary 6554-9829
    n3: 0,1,2,3,4,7,8,9 primary 9830-13106
    n4: 0,1,2,3,4,7,8,9 primary 13107-16383
    n5: 0,1,2,3,4,7,8,9 replica of n0 fail
    n6: 0,1,2,3,4,7,8,9 replica of n1 fail
    n7: 0,1,2,3,4,7,8,9 replica of n2
    n8: 0,1,2,3,4,7,8,9 replica of n3
    n9: 0,1,2,3,4,7,8,9 replica of n4
    readonly 100: 0 nil, [nil nil], [nil nil]; 1,2,3,4,7,8,9 -MOVED 100 n0
    readonly 8000: 0,1,3,4,8,9 -MOVED 8000 n2; 2,7 x, [x x], [x x]
    readonly 16000: 0,1,2,3,7,8 -MOVED 16000 n4; 4,9 x, [x x], [x x]
    replies: -CLUSTERDOWN
    state: 0,1,2,3,4,7,8,9 ok
- version: redis-7.0
  schedule: emptied-primary-keeps-replicas | 1,1,1,2 allow_replica_migration=false slots=0-99,101-5460/5461-10922/10923-16383/100-100 | move 100 3 0
  outcome:
    epochs: 0,1,2,3,4,5,6,7,8 n1<n2<n0
    get 100: 0 x; 1,2,3,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 0,4 2
    keys 8000: 1,5 2
    keys 16000: 2,6 2
    link: 4,5,6,7,8 up
    n0: 0,1,2,3,4,5,6,7,8 primary 0-5460
    n1: 0,1,2,3,4,5,6,7,8 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7,8 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7,8 primary
    n4: 0,1,2,3,4,5,6,7,8 replica of n0
    n5: 0,1,2,3,4,5,6,7,8 replica of n1
    n6: 0,1,2,3,4,5,6,7,8 replica of n2
    n7: 0,1,2,3,4,5,6,7,8 replica of n3
    n8: 0,1,2,3,4,5,6,7,8 replica of n3
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6,7,8 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6,7,8 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,7,8 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8 ok
- version: redis-7.0
  schedule: takeover-without-majority | 1,1,1,1,1 | stop 0 + stop 1 + stop 2; failover 5 takeover + failover 6 takeover + failover 7 takeover; cont 0 + cont 1 + cont 2
  outcome:
    epochs: 0,1,2,3,4,5,6,7,8,9 n3<n4<n5<n6<n7
    get 100: 0,1,2,3,4,6,7,8,9 -MOVED 100 n5; 5 x
    get 8000: 0,1,2,3,4,5,6,8,9 -MOVED 8000 n7; 7 x
    get 16000: 0,1,2,3,5,6,7,8,9 -MOVED 16000 n4; 4 x
    keys 100: 0,5 2
    keys 8000: 2,7 2
    keys 16000: 4,9 2
    link: 0,1,2,8,9 up
    n0: 0,1,2,3,4,5,6,7,8,9 replica of n5
    n1: 0,1,2,3,4,5,6,7,8,9 replica of n6
    n2: 0,1,2,3,4,5,6,7,8,9 replica of n7
    n3: 0,1,2,3,4,5,6,7,8,9 primary 9830-13106
    n4: 0,1,2,3,4,5,6,7,8,9 primary 13107-16383
    n5: 0,1,2,3,4,5,6,7,8,9 primary 0-3276
    n6: 0,1,2,3,4,5,6,7,8,9 primary 3277-6553
    n7: 0,1,2,3,4,5,6,7,8,9 primary 6554-9829
    n8: 0,1,2,3,4,5,6,7,8,9 replica of n3
    n9: 0,1,2,3,4,5,6,7,8,9 replica of n4
    readonly 100: 0,5 x, [x x], [x x]; 1,2,3,4,6,7,8,9 -MOVED 100 n5
    readonly 8000: 0,1,3,4,5,6,8,9 -MOVED 8000 n7; 2,7 x, [x x], [x x]
    readonly 16000: 0,1,2,3,5,6,7,8 -MOVED 16000 n4; 4,9 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8,9 ok
- version: redis-7.0
  schedule: lost-slot-drops-keys | 1,1 | cmd 1 CLUSTER BUMPEPOCH + half 100 0 1 t
  outcome:
    epochs: 0,1,2,3 n0<n1
    get 100: 0,2,3 -MOVED 100 n1; 1 nil
    get 8000: 0 x; 1,2,3 -MOVED 8000 n0
    get 16000: 0,2,3 -MOVED 16000 n1; 1 x
    keys 100: 2 2
    keys 8000: 0,2 2
    keys 16000: 1,3 2
    link: 2,3 up
    n0: 0,1,2,3 primary 0-99 101-8191
    n1: 0,1,2,3 primary 100 8192-16383
    n2: 0,1,2,3 replica of n0
    n3: 0,1,2,3 replica of n1
    readonly 100: 0,2 -MOVED 100 n1; 1,3 nil, [nil nil], [nil nil]
    readonly 8000: 0,2 x, [x x], [x x]; 1,3 -MOVED 8000 n0
    readonly 16000: 0,2 -MOVED 16000 n1; 1,3 x, [x x], [x x]
    replies: BUMPED OK
    state: 0,1,2,3 ok
- version: redis-7.0
  schedule: fix-migrating-only | 0,0 allow_replica_migration=false | half 100 0 1 m; fix
  outcome:
    epochs: 0,1 n0<n1
    get 100: 0 x; 1 -MOVED 100 n0
    get 8000: 0 x; 1 -MOVED 8000 n0
    get 16000: 0 -MOVED 16000 n1; 1 x
    keys 100: 0 2
    keys 8000: 0 2
    keys 16000: 1 2
    n0: 0,1 primary 0-8191
    n1: 0,1 primary 8192-16383
    readonly 100: 0 x, [x x], [x x]; 1 -MOVED 100 n0
    readonly 8000: 0 x, [x x], [x x]; 1 -MOVED 8000 n0
    readonly 16000: 0 -MOVED 16000 n1; 1 x, [x x], [x x]
    replies: OK
    state: 0,1 ok
- version: redis-7.0
  schedule: redirects-in-open-slot | 0,0 | half 100 0 1 ima
  outcome:
    epochs: 0,1 n0<n1
    get 100: 0 -ASK 100 n1, x; 1 -MOVED 100 n0
    get 8000: 0 x; 1 -MOVED 8000 n0
    get 16000: 0 -MOVED 16000 n1; 1 x
    keys 100: 0,1 1
    keys 8000: 0 2
    keys 16000: 1 2
    n0: 0,1 primary 0-8191
    n1: 0,1 primary 8192-16383
    open: 0 [100->-n1]; 1 [100-<-n0]
    readonly 100: 0 -ASK 100 n1, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 1 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 8000: 0 x, [x x], [x x]; 1 -MOVED 8000 n0
    readonly 16000: 0 -MOVED 16000 n1; 1 x, [x x], [x x]
    replies: OK OK OK
    state: 0,1 ok
- version: redis-7.0
  schedule: fix-importing-only | 0,0 allow_replica_migration=false | half 100 0 1 i; fix
  outcome:
    epochs: 0,1 n0<n1
    get 100: 0 x; 1 -MOVED 100 n0
    get 8000: 0 x; 1 -MOVED 8000 n0
    get 16000: 0 -MOVED 16000 n1; 1 x
    keys 100: 0 2
    keys 8000: 0 2
    keys 16000: 1 2
    n0: 0,1 primary 0-8191
    n1: 0,1 primary 8192-16383
    readonly 100: 0 x, [x x], [x x]; 1 -MOVED 100 n0
    readonly 8000: 0 x, [x x], [x x]; 1 -MOVED 8000 n0
    readonly 16000: 0 -MOVED 16000 n1; 1 x, [x x], [x x]
    replies: OK
    state: 0,1 ok
- version: redis-8.8
  schedule: two-replicas-down | 1,1,1,1,1 | kill 5 + kill 6
  outcome:
    epochs: 0,1,2,3,4,7,8,9 n0<n1<n2<n3<n4
    get 100: 0 x; 1,2,3,4,7,8,9 -MOVED 100 n0
    get 8000: 0,1,3,4,7,8,9 -MOVED 8000 n2; 2 x
    get 16000: 0,1,2,3,7,8,9 -MOVED 16000 n4; 4 x
    keys 100: 0 2
    keys 8000: 2,7 2
    keys 16000: 4,9 2
    link: 7,8,9 up
    n0: 0,1,2,3,4,7,8,9 primary 0-3276
    n1: 0,1,2,3,4,7,8,9 primary 3277-6553
    n2: 0,1,2,3,4,7,8,9 primary 6554-9829
    n3: 0,1,2,3,4,7,8,9 primary 9830-13106
    n4: 0,1,2,3,4,7,8,9 primary 13107-16383
    n5: 0,1,2,3,4,7,8,9 replica of n0 fail
    n6: 0,1,2,3,4,7,8,9 replica of n1 fail
    n7: 0,1,2,3,4,7,8,9 replica of n2
    n8: 0,1,2,3,4,7,8,9 replica of n3
    n9: 0,1,2,3,4,7,8,9 replica of n4
    readonly 100: 0 x, [x x], [x x]; 1,2,3,4,7,8,9 -MOVED 100 n0
    readonly 8000: 0,1,3,4,8,9 -MOVED 8000 n2; 2,7 x, [x x], [x x]
    readonly 16000: 0,1,2,3,7,8 -MOVED 16000 n4; 4,9 x, [x x], [x x]
    state: 0,1,2,3,4,7,8,9 ok
- version: redis-7.0
  schedule: fix-keys-moved | 0,0 allow_replica_migration=false | half 100 0 1 miab; fix
  outcome:
    epochs: 0,1 n0<n1
    get 100: 0 -MOVED 100 n1; 1 x
    get 8000: 0 x; 1 -MOVED 8000 n0
    get 16000: 0 -MOVED 16000 n1; 1 x
    keys 100: 1 2
    keys 8000: 0 2
    keys 16000: 1 2
    n0: 0,1 primary 0-99 101-8191
    n1: 0,1 primary 100 8192-16383
    readonly 100: 0 -MOVED 100 n1; 1 x, [x x], [x x]
    readonly 8000: 0 x, [x x], [x x]; 1 -MOVED 8000 n0
    readonly 16000: 0 -MOVED 16000 n1; 1 x, [x x], [x x]
    replies: OK OK OK OK
    state: 0,1 ok
- version: redis-7.0
  schedule: fix-closed-on-source | 0,0 allow_replica_migration=false | half 100 0 1 miabs; fix
  outcome:
    epochs: 0,1 n0<n1
    get 100: 0 -MOVED 100 n1; 1 x
    get 8000: 0 x; 1 -MOVED 8000 n0
    get 16000: 0 -MOVED 16000 n1; 1 x
    keys 100: 1 2
    keys 8000: 0 2
    keys 16000: 1 2
    n0: 0,1 primary 0-99 101-8191
    n1: 0,1 primary 100 8192-16383
    readonly 100: 0 -MOVED 100 n1; 1 x, [x x], [x x]
    readonly 8000: 0 x, [x x], [x x]; 1 -MOVED 8000 n0
    readonly 16000: 0 -MOVED 16000 n1; 1 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 0,1 ok
- version: redis-7.0
  schedule: fix-closed-on-target | 0,0 allow_replica_migration=false | half 100 0 1 miabt; fix
  outcome:
    epochs: 0,1 n0<n1
    get 100: 0 -MOVED 100 n1; 1 x
    get 8000: 0 x; 1 -MOVED 8000 n0
    get 16000: 0 -MOVED 16000 n1; 1 x
    keys 100: 1 2
    keys 8000: 0 2
    keys 16000: 1 2
    n0: 0,1 primary 0-99 101-8191
    n1: 0,1 primary 100 8192-16383
    readonly 100: 0 -MOVED 100 n1; 1 x, [x x], [x x]
    readonly 8000: 0 x, [x x], [x x]; 1 -MOVED 8000 n0
    readonly 16000: 0 -MOVED 16000 n1; 1 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 0,1 ok
- version: redis-7.0
  schedule: failover-loop | 1,1,1,1,1 | kill 2; start 2; kill 7; start 7; kill 9; start 9
  outcome:
    epochs: 0,1,2,3,4,5,6,7,8,9 n0<n1<n3<n4<n2
    get 100: 0 x; 1,2,3,4,5,6,7,8,9 -MOVED 100 n0
    get 8000: 0,1,3,4,5,6,7,8,9 -MOVED 8000 n2; 2 x
    get 16000: 0,1,2,3,5,6,7,8,9 -MOVED 16000 n4; 4 x
    keys 100: 0,5 2
    keys 8000: 2,7 2
    keys 16000: 4,9 2
    link: 5,6,7,8,9 up
    n0: 0,1,2,3,4,5,6,7,8,9 primary 0-3276
    n1: 0,1,2,3,4,5,6,7,8,9 primary 3277-6553
    n2: 0,1,2,3,4,5,6,7,8,9 primary 6554-9829
    n3: 0,1,2,3,4,5,6,7,8,9 primary 9830-13106
    n4: 0,1,2,3,4,5,6,7,8,9 primary 13107-16383
    n5: 0,1,2,3,4,5,6,7,8,9 replica of n0
    n6: 0,1,2,3,4,5,6,7,8,9 replica of n1
    n7: 0,1,2,3,4,5,6,7,8,9 replica of n2
    n8: 0,1,2,3,4,5,6,7,8,9 replica of n3
    n9: 0,1,2,3,4,5,6,7,8,9 replica of n4
    readonly 100: 0,5 x, [x x], [x x]; 1,2,3,4,6,7,8,9 -MOVED 100 n0
    readonly 8000: 0,1,3,4,5,6,8,9 -MOVED 8000 n2; 2,7 x, [x x], [x x]
    readonly 16000: 0,1,2,3,5,6,7,8 -MOVED 16000 n4; 4,9 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8,9 ok
- version: redis-8.8
  schedule: lone-primary-fails-replica | 1 | stop 1
  outcome:
    epochs: 0 n0
    get 100: 0 x
    get 8000: 0 x
    get 16000: 0 x
    keys 100: 0 2
    keys 8000: 0 2
    keys 16000: 0 2
    n0: 0 primary 0-16383
    n1: 0 replica of n0 fail
    readonly 100: 0 x, [x x], [x x]
    readonly 8000: 0 x, [x x], [x x]
    readonly 16000: 0 x, [x x], [x x]
    state: 0 ok
- version: redis-8.8
  schedule: no-quorum-stays-pfail | 1,0 | stop 2 + stop 1
  outcome:
    epochs: 0 n0<n1
    get 100: 0 -CLUSTERDOWN The cluster is down
    get 8000: 0 -CLUSTERDOWN The cluster is down
    get 16000: 0 -CLUSTERDOWN The cluster is down
    keys 100: 0 2
    keys 8000: 0 2
    n0: 0 primary 0-8191
    n1: 0 primary 8192-16383 fail?
    n2: 0 replica of n0 fail?
    readonly 100: 0 -CLUSTERDOWN The cluster is down
    readonly 8000: 0 -CLUSTERDOWN The cluster is down
    readonly 16000: 0 -CLUSTERDOWN The cluster is down
    state: 0 fail
- version: redis-8.8
  schedule: basic-failover | 1,1,1,1,1 | stop 0; cont 0
  outcome:
    epochs: 0,1,2,3,4,5,6,7,8,9 n1<n2<n3<n4<n5
    get 100: 0,1,2,3,4,6,7,8,9 -MOVED 100 n5; 5 x
    get 8000: 0,1,3,4,5,6,7,8,9 -MOVED 8000 n2; 2 x
    get 16000: 0,1,2,3,5,6,7,8,9 -MOVED 16000 n4; 4 x
    keys 100: 0,5 2
    keys 8000: 2,7 2
    keys 16000: 4,9 2
    link: 0,6,7,8,9 up
    n0: 0,1,2,3,4,5,6,7,8,9 replica of n5
    n1: 0,1,2,3,4,5,6,7,8,9 primary 3277-6553
    n2: 0,1,2,3,4,5,6,7,8,9 primary 6554-9829
    n3: 0,1,2,3,4,5,6,7,8,9 primary 9830-13106
    n4: 0,1,2,3,4,5,6,7,8,9 primary 13107-16383
    n5: 0,1,2,3,4,5,6,7,8,9 primary 0-3276
    n6: 0,1,2,3,4,5,6,7,8,9 replica of n1
    n7: 0,1,2,3,4,5,6,7,8,9 replica of n2
    n8: 0,1,2,3,4,5,6,7,8,9 replica of n3
    n9: 0,1,2,3,4,5,6,7,8,9 replica of n4
    readonly 100: 0,5 x, [x x], [x x]; 1,2,3,4,6,7,8,9 -MOVED 100 n5
    readonly 8000: 0,1,3,4,5,6,8,9 -MOVED 8000 n2; 2,7 x, [x x], [x x]
    readonly 16000: 0,1,2,3,5,6,7,8 -MOVED 16000 n4; 4,9 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8,9 ok
- version: redis-8.8
  schedule: manual-failover-needs-primary | 1,1,1 replica_no_failover=true | stop 0 + failover 3
  outcome:
    epochs: 1,2,3,4,5 n0<n1<n2
    get 100: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    get 8000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    get 16000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    keys 100: 3 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 3,4,5 up
    n0: 1,2,3,4,5 primary 0-5460 fail nofailover
    n1: 1,2,3,4,5 primary 5461-10922 nofailover
    n2: 1,2,3,4,5 primary 10923-16383 nofailover
    n3: 1,2,3,4,5 replica of n0 nofailover
    n4: 1,2,3,4,5 replica of n1 nofailover
    n5: 1,2,3,4,5 replica of n2 nofailover
    readonly 100: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 8000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    state: 1,2,3,4,5 fail
- version: redis-8.8
  schedule: no-failover-option | 1,1,1 replica_no_failover=true | stop 0
  outcome:
    epochs: 1,2,3,4,5 n0<n1<n2
    get 100: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    get 8000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    get 16000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    keys 100: 3 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 3,4,5 up
    n0: 1,2,3,4,5 primary 0-5460 fail nofailover
    n1: 1,2,3,4,5 primary 5461-10922 nofailover
    n2: 1,2,3,4,5 primary 10923-16383 nofailover
    n3: 1,2,3,4,5 replica of n0 nofailover
    n4: 1,2,3,4,5 replica of n1 nofailover
    n5: 1,2,3,4,5 replica of n2 nofailover
    readonly 100: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 8000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    state: 1,2,3,4,5 fail
- version: redis-8.8
  schedule: two-failovers-in-a-shard | 2,1,1 | stop 0; stop 3; cont 0 + cont 3
  outcome:
    epochs: 0,1,2,3,4,5,6 n1<n2<n4
    get 100: 0,1,2,3,5,6 -MOVED 100 n4; 4 x
    get 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4 2
    keys 8000: 1,5 2
    keys 16000: 2,6 2
    link: 0,3,5,6 up
    n0: 0,1,2,3,4,5,6 replica of n4
    n1: 0,1,2,3,4,5,6 primary 5461-10922
    n2: 0,1,2,3,4,5,6 primary 10923-16383
    n3: 0,1,2,3,4,5,6 replica of n4
    n4: 0,1,2,3,4,5,6 primary 0-5460
    n5: 0,1,2,3,4,5,6 replica of n1
    n6: 0,1,2,3,4,5,6 replica of n2
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6 -MOVED 100 n4
    readonly 8000: 0,2,3,4,6 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6 ok
- version: redis-8.8
  schedule: orphan-gets-replica | 2,2,0,1 | kill 8
  outcome:
    epochs: 0,1,2,3,4,5,6,7 n0<n1<n2<n3
    get 100: 0 x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,5,6,7 -MOVED 16000 n3; 3 x
    keys 100: 0,4,5 2
    keys 8000: 1,6 2
    keys 16000: 3,7 2
    link: 4,5,6,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-4095
    n1: 0,1,2,3,4,5,6,7 primary 4096-8191
    n2: 0,1,2,3,4,5,6,7 primary 8192-12287
    n3: 0,1,2,3,4,5,6,7 primary 12288-16383
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 replica of n0
    n6: 0,1,2,3,4,5,6,7 replica of n1
    n7: 0,1,2,3,4,5,6,7 replica of n3
    n8: 0,1,2,3,4,5,6,7 replica of n3 fail
    readonly 100: 0,4,5 x, [x x], [x x]; 1,2,3,6,7 -MOVED 100 n0
    readonly 8000: 0,2,3,4,5,7 -MOVED 8000 n1; 1,6 x, [x x], [x x]
    readonly 16000: 0,1,2,4,5,6 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7 ok
- version: redis-8.8
  schedule: shard-down-and-back | 1,1,1,1,1 | kill 5 + kill 6; kill 0; cmd 1 GET foo; start 0
  outcome:
    epochs: 0,1,2,3,4,7,8,9 n0<n1<n2<n3<n4
    get 100: 0 nil; 1,2,3,4,7,8,9 -MOVED 100 n0
    get 8000: 0,1,3,4,7,8,9 -MOVED 8000 n2; 2 x
    get 16000: 0,1,2,3,7,8,9 -MOVED 16000 n4; 4 x
    keys 8000: 2,7 2
    keys 16000: 4,9 2
    link: 7,8,9 up
    n0: 0,1,2,3,4,7,8,9 primary 0-3276
    n1: 0,1,2,3,4,7,8,9 primary 3277-6553
    n2: 0,1,2,3,4,7,8,9 primary 6554-9829
    n3: 0,1,2,3,4,7,8,9 primary 9830-13106
    n4: 0,1,2,3,4,7,8,9 primary 13107-16383
    n5: 0,1,2,3,4,7,8,9 replica of n0 fail
    n6: 0,1,2,3,4,7,8,9 replica of n1 fail
    n7: 0,1,2,3,4,7,8,9 replica of n2
    n8: 0,1,2,3,4,7,8,9 replica of n3
    n9: 0,1,2,3,4,7,8,9 replica of n4
    readonly 100: 0 nil, [nil nil], [nil nil]; 1,2,3,4,7,8,9 -MOVED 100 n0
    readonly 8000: 0,1,3,4,8,9 -MOVED 8000 n2; 2,7 x, [x x], [x x]
    readonly 16000: 0,1,2,3,7,8 -MOVED 16000 n4; 4,9 x, [x x], [x x]
    replies: -CLUSTERDOWN
    state: 0,1,2,3,4,7,8,9 ok
- version: redis-8.8
  schedule: emptied-primary-turns-replica | 1,1,1,2 slots=0-99,101-5460/5461-10922/10923-16383/100-100 | move 100 3 0
  outcome:
    epochs: 0,1,2,3,4,5,6,7,8 n1<n2<n0
    get 100: 0 x; 1,2,3,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4,7,8 2
    keys 8000: 1,5 2
    keys 16000: 2,6 2
    link: 3,4,5,6,7,8 up
    n0: 0,1,2,3,4,5,6,7,8 primary 0-5460
    n1: 0,1,2,3,4,5,6,7,8 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7,8 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7,8 replica of n0
    n4: 0,1,2,3,4,5,6,7,8 replica of n0
    n5: 0,1,2,3,4,5,6,7,8 replica of n1
    n6: 0,1,2,3,4,5,6,7,8 replica of n2
    n7: 0,1,2,3,4,5,6,7,8 replica of n0
    n8: 0,1,2,3,4,5,6,7,8 replica of n0
    readonly 100: 0,3,4,7,8 x, [x x], [x x]; 1,2,5,6 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6,7,8 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,7,8 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8 ok
- version: redis-8.8
  schedule: stale-primary-is-updated | 1,1,1,1,1 | kill 0; kill 5; start 0
  outcome:
    epochs: 0,1,2,3,4,6,7,8,9 n1<n2<n3<n4<n5
    get 100: 0,1,2,3,4,6,7,8,9 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,3,4,6,7,8,9 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,3,4,6,7,8,9 -CLUSTERDOWN The cluster is down
    keys 8000: 2,7 2
    keys 16000: 4,9 2
    link: 0 down; 6,7,8,9 up
    n0: 0,1,2,3,4,6,7,8,9 replica of n5
    n1: 0,1,2,3,4,6,7,8,9 primary 3277-6553
    n2: 0,1,2,3,4,6,7,8,9 primary 6554-9829
    n3: 0,1,2,3,4,6,7,8,9 primary 9830-13106
    n4: 0,1,2,3,4,6,7,8,9 primary 13107-16383
    n5: 0,1,2,3,4,6,7,8,9 primary 0-3276 fail
    n6: 0,1,2,3,4,6,7,8,9 replica of n1
    n7: 0,1,2,3,4,6,7,8,9 replica of n2
    n8: 0,1,2,3,4,6,7,8,9 replica of n3
    n9: 0,1,2,3,4,6,7,8,9 replica of n4
    readonly 100: 0,1,2,3,4,6,7,8,9 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,2,3,4,6,7,8,9 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,3,4,6,7,8,9 -CLUSTERDOWN The cluster is down
    state: 0,1,2,3,4,6,7,8,9 fail
- version: redis-8.8
  schedule: emptied-primary-keeps-replicas | 1,1,1,2 allow_replica_migration=false slots=0-99,101-5460/5461-10922/10923-16383/100-100 | move 100 3 0
  outcome:
    epochs: 0,1,2,3,4,5,6,7,8 n1<n2<n0
    get 100: 0 x; 1,2,3,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 0,4 2
    keys 8000: 1,5 2
    keys 16000: 2,6 2
    link: 4,5,6,7,8 up
    n0: 0,1,2,3,4,5,6,7,8 primary 0-5460
    n1: 0,1,2,3,4,5,6,7,8 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7,8 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7,8 primary
    n4: 0,1,2,3,4,5,6,7,8 replica of n0
    n5: 0,1,2,3,4,5,6,7,8 replica of n1
    n6: 0,1,2,3,4,5,6,7,8 replica of n2
    n7: 0,1,2,3,4,5,6,7,8 replica of n3
    n8: 0,1,2,3,4,5,6,7,8 replica of n3
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6,7,8 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6,7,8 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,7,8 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8 ok
- version: redis-8.8
  schedule: forced-failover | 1,1,1 replica_no_failover=true | stop 0 + failover 3 force; cont 0
  outcome:
    epochs: 0,1,2,3,4,5 n1<n2<n3
    get 100: 0,1,2,4,5 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 0,4,5 up
    n0: 0,1,2,3,4,5 replica of n3 nofailover
    n1: 0,1,2,3,4,5 primary 5461-10922 nofailover
    n2: 0,1,2,3,4,5 primary 10923-16383 nofailover
    n3: 0,1,2,3,4,5 primary 0-5460 nofailover
    n4: 0,1,2,3,4,5 replica of n1 nofailover
    n5: 0,1,2,3,4,5 replica of n2 nofailover
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n3
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    state: 0,1,2,3,4,5 ok
- version: redis-8.8
  schedule: lost-slot-drops-keys | 1,1 | cmd 1 CLUSTER BUMPEPOCH + half 100 0 1 t
  outcome:
    epochs: 0,1,2,3 n0<n1
    get 100: 0,2,3 -MOVED 100 n1; 1 nil
    get 8000: 0 x; 1,2,3 -MOVED 8000 n0
    get 16000: 0,2,3 -MOVED 16000 n1; 1 x
    keys 8000: 0,2 2
    keys 16000: 1,3 2
    link: 2,3 up
    n0: 0,1,2,3 primary 0-99 101-8191
    n1: 0,1,2,3 primary 100 8192-16383
    n2: 0,1,2,3 replica of n0
    n3: 0,1,2,3 replica of n1
    readonly 100: 0,2 -MOVED 100 n1; 1,3 nil, [nil nil], [nil nil]
    readonly 8000: 0,2 x, [x x], [x x]; 1,3 -MOVED 8000 n0
    readonly 16000: 0,2 -MOVED 16000 n1; 1,3 x, [x x], [x x]
    replies: BUMPED OK
    state: 0,1,2,3 ok
- version: redis-8.8
  schedule: promoted-orphan-gets-replica | 2,1,2 | kill 6; kill 2
  outcome:
    epochs: 0,1,3,4,5,7 n0<n1<n7
    get 100: 0 x; 1,3,4,5,7 -MOVED 100 n0
    get 8000: 0,3,4,5,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n7; 7 x
    keys 100: 0,4 2
    keys 8000: 1,5 2
    keys 16000: 3,7 2
    link: 3,4,5 up
    n0: 0,1,3,4,5,7 primary 0-5460
    n1: 0,1,3,4,5,7 primary 5461-10922
    n2: 0,1,3,4,5,7 primary fail
    n3: 0,1,3,4,5,7 replica of n7
    n4: 0,1,3,4,5,7 replica of n0
    n5: 0,1,3,4,5,7 replica of n1
    n6: 0,1,3,4,5,7 replica of n2 fail
    n7: 0,1,3,4,5,7 primary 10923-16383
    readonly 100: 0,4 x, [x x], [x x]; 1,3,5,7 -MOVED 100 n0
    readonly 8000: 0,3,4,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,4,5 -MOVED 16000 n7; 3,7 x, [x x], [x x]
    state: 0,1,3,4,5,7 ok
- version: redis-8.8
  schedule: takeover-without-majority | 1,1,1,1,1 | stop 0 + stop 1 + stop 2; failover 5 takeover + failover 6 takeover + failover 7 takeover; cont 0 + cont 1 + cont 2
  outcome:
    epochs: 0,1,2,3,4,5,6,7,8,9 n3<n4<n5<n7<n6
    get 100: 0,1,2,3,4,6,7,8,9 -MOVED 100 n5; 5 x
    get 8000: 0,1,2,3,4,5,6,8,9 -MOVED 8000 n7; 7 x
    get 16000: 0,1,2,3,5,6,7,8,9 -MOVED 16000 n4; 4 x
    keys 100: 0,5 2
    keys 8000: 2,7 2
    keys 16000: 4,9 2
    link: 0,1,2,8,9 up
    n0: 0,1,2,3,4,5,6,7,8,9 replica of n5
    n1: 0,1,2,3,4,5,6,7,8,9 replica of n6
    n2: 0,1,2,3,4,5,6,7,8,9 replica of n7
    n3: 0,1,2,3,4,5,6,7,8,9 primary 9830-13106
    n4: 0,1,2,3,4,5,6,7,8,9 primary 13107-16383
    n5: 0,1,2,3,4,5,6,7,8,9 primary 0-3276
    n6: 0,1,2,3,4,5,6,7,8,9 primary 3277-6553
    n7: 0,1,2,3,4,5,6,7,8,9 primary 6554-9829
    n8: 0,1,2,3,4,5,6,7,8,9 replica of n3
    n9: 0,1,2,3,4,5,6,7,8,9 replica of n4
    readonly 100: 0,5 x, [x x], [x x]; 1,2,3,4,6,7,8,9 -MOVED 100 n5
    readonly 8000: 0,1,3,4,5,6,8,9 -MOVED 8000 n7; 2,7 x, [x x], [x x]
    readonly 16000: 0,1,2,3,5,6,7,8 -MOVED 16000 n4; 4,9 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8,9 ok
- version: redis-8.8
  schedule: fix-migrating-only | 0,0 allow_replica_migration=false | half 100 0 1 m; fix
  outcome:
    epochs: 0,1 n0<n1
    get 100: 0 x; 1 -MOVED 100 n0
    get 8000: 0 x; 1 -MOVED 8000 n0
    get 16000: 0 -MOVED 16000 n1; 1 x
    keys 100: 0 2
    keys 8000: 0 2
    keys 16000: 1 2
    n0: 0,1 primary 0-8191
    n1: 0,1 primary 8192-16383
    readonly 100: 0 x, [x x], [x x]; 1 -MOVED 100 n0
    readonly 8000: 0 x, [x x], [x x]; 1 -MOVED 8000 n0
    readonly 16000: 0 -MOVED 16000 n1; 1 x, [x x], [x x]
    replies: OK
    state: 0,1 ok
- version: redis-8.8
  schedule: fix-importing-only | 0,0 allow_replica_migration=false | half 100 0 1 i; fix
  outcome:
    epochs: 0,1 n0<n1
    get 100: 0 x; 1 -MOVED 100 n0
    get 8000: 0 x; 1 -MOVED 8000 n0
    get 16000: 0 -MOVED 16000 n1; 1 x
    keys 100: 0 2
    keys 8000: 0 2
    keys 16000: 1 2
    n0: 0,1 primary 0-8191
    n1: 0,1 primary 8192-16383
    readonly 100: 0 x, [x x], [x x]; 1 -MOVED 100 n0
    readonly 8000: 0 x, [x x], [x x]; 1 -MOVED 8000 n0
    readonly 16000: 0 -MOVED 16000 n1; 1 x, [x x], [x x]
    replies: OK
    state: 0,1 ok
- version: redis-8.8
  schedule: fix-keys-moved | 0,0 allow_replica_migration=false | half 100 0 1 miab; fix
  outcome:
    epochs: 0,1 n0<n1
    get 100: 0 -MOVED 100 n1; 1 x
    get 8000: 0 x; 1 -MOVED 8000 n0
    get 16000: 0 -MOVED 16000 n1; 1 x
    keys 100: 1 2
    keys 8000: 0 2
    keys 16000: 1 2
    n0: 0,1 primary 0-99 101-8191
    n1: 0,1 primary 100 8192-16383
    readonly 100: 0 -MOVED 100 n1; 1 x, [x x], [x x]
    readonly 8000: 0 x, [x x], [x x]; 1 -MOVED 8000 n0
    readonly 16000: 0 -MOVED 16000 n1; 1 x, [x x], [x x]
    replies: OK OK OK OK
    state: 0,1 ok
- version: redis-8.8
  schedule: fix-closed-on-source | 0,0 allow_replica_migration=false | half 100 0 1 miabs; fix
  outcome:
    epochs: 0,1 n0<n1
    get 100: 0 -MOVED 100 n1; 1 x
    get 8000: 0 x; 1 -MOVED 8000 n0
    get 16000: 0 -MOVED 16000 n1; 1 x
    keys 100: 1 2
    keys 8000: 0 2
    keys 16000: 1 2
    n0: 0,1 primary 0-99 101-8191
    n1: 0,1 primary 100 8192-16383
    readonly 100: 0 -MOVED 100 n1; 1 x, [x x], [x x]
    readonly 8000: 0 x, [x x], [x x]; 1 -MOVED 8000 n0
    readonly 16000: 0 -MOVED 16000 n1; 1 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 0,1 ok
- version: redis-8.8
  schedule: redirects-in-open-slot | 0,0 | half 100 0 1 ima
  outcome:
    epochs: 0,1 n0<n1
    get 100: 0 -ASK 100 n1, x; 1 -MOVED 100 n0
    get 8000: 0 x; 1 -MOVED 8000 n0
    get 16000: 0 -MOVED 16000 n1; 1 x
    keys 100: 0,1 1
    keys 8000: 0 2
    keys 16000: 1 2
    n0: 0,1 primary 0-8191
    n1: 0,1 primary 8192-16383
    open: 0 [100->-n1]; 1 [100-<-n0]
    readonly 100: 0 -ASK 100 n1, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 1 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 8000: 0 x, [x x], [x x]; 1 -MOVED 8000 n0
    readonly 16000: 0 -MOVED 16000 n1; 1 x, [x x], [x x]
    replies: OK OK OK
    state: 0,1 ok
- version: valkey-9.1
  schedule: two-replicas-down | 1,1,1,1,1 | kill 5 + kill 6
  outcome:
    epochs: 0,1,2,3,4,7,8,9 n0<n1<n2<n3<n4
    get 100: 0 x; 1,2,3,4,7,8,9 -MOVED 100 n0
    get 8000: 0,1,3,4,7,8,9 -MOVED 8000 n2; 2 x
    get 16000: 0,1,2,3,7,8,9 -MOVED 16000 n4; 4 x
    keys 100: 0 2
    keys 8000: 2,7 2
    keys 16000: 4,9 2
    link: 7,8,9 up
    n0: 0,1,2,3,4,7,8,9 primary 0-3276
    n1: 0,1,2,3,4,7,8,9 primary 3277-6553
    n2: 0,1,2,3,4,7,8,9 primary 6554-9829
    n3: 0,1,2,3,4,7,8,9 primary 9830-13106
    n4: 0,1,2,3,4,7,8,9 primary 13107-16383
    n5: 0,1,2,3,4,7,8,9 replica of n0 fail
    n6: 0,1,2,3,4,7,8,9 replica of n1 fail
    n7: 0,1,2,3,4,7,8,9 replica of n2
    n8: 0,1,2,3,4,7,8,9 replica of n3
    n9: 0,1,2,3,4,7,8,9 replica of n4
    readonly 100: 0 x, [x x], [x x]; 1,2,3,4,7,8,9 -MOVED 100 n0
    readonly 8000: 0,1,3,4,8,9 -MOVED 8000 n2; 2,7 x, [x x], [x x]
    readonly 16000: 0,1,2,3,7,8 -MOVED 16000 n4; 4,9 x, [x x], [x x]
    state: 0,1,2,3,4,7,8,9 ok
- version: redis-8.8
  schedule: failover-loop | 1,1,1,1,1 | kill 2; start 2; kill 7; start 7; kill 9; start 9
  outcome:
    epochs: 0,1,2,3,4,5,6,7,8,9 n0<n1<n3<n4<n2
    get 100: 0 x; 1,2,3,4,5,6,7,8,9 -MOVED 100 n0
    get 8000: 0,1,3,4,5,6,7,8,9 -MOVED 8000 n2; 2 x
    get 16000: 0,1,2,3,5,6,7,8,9 -MOVED 16000 n4; 4 x
    keys 100: 0,5 2
    keys 8000: 2,7 2
    keys 16000: 4,9 2
    link: 5,6,7,8,9 up
    n0: 0,1,2,3,4,5,6,7,8,9 primary 0-3276
    n1: 0,1,2,3,4,5,6,7,8,9 primary 3277-6553
    n2: 0,1,2,3,4,5,6,7,8,9 primary 6554-9829
    n3: 0,1,2,3,4,5,6,7,8,9 primary 9830-13106
    n4: 0,1,2,3,4,5,6,7,8,9 primary 13107-16383
    n5: 0,1,2,3,4,5,6,7,8,9 replica of n0
    n6: 0,1,2,3,4,5,6,7,8,9 replica of n1
    n7: 0,1,2,3,4,5,6,7,8,9 replica of n2
    n8: 0,1,2,3,4,5,6,7,8,9 replica of n3
    n9: 0,1,2,3,4,5,6,7,8,9 replica of n4
    readonly 100: 0,5 x, [x x], [x x]; 1,2,3,4,6,7,8,9 -MOVED 100 n0
    readonly 8000: 0,1,3,4,5,6,8,9 -MOVED 8000 n2; 2,7 x, [x x], [x x]
    readonly 16000: 0,1,2,3,5,6,7,8 -MOVED 16000 n4; 4,9 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8,9 ok
- version: redis-8.8
  schedule: fix-closed-on-target | 0,0 allow_replica_migration=false | half 100 0 1 miabt; fix
  outcome:
    epochs: 0,1 n0<n1
    get 100: 0 -MOVED 100 n1; 1 x
    get 8000: 0 x; 1 -MOVED 8000 n0
    get 16000: 0 -MOVED 16000 n1; 1 x
    keys 100: 1 2
    keys 8000: 0 2
    keys 16000: 1 2
    n0: 0,1 primary 0-99 101-8191
    n1: 0,1 primary 100 8192-16383
    readonly 100: 0 -MOVED 100 n1; 1 x, [x x], [x x]
    readonly 8000: 0 x, [x x], [x x]; 1 -MOVED 8000 n0
    readonly 16000: 0 -MOVED 16000 n1; 1 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 0,1 ok
- version: valkey-9.1
  schedule: lone-primary-fails-replica | 1 | stop 1
  outcome:
    epochs: 0 n0
    get 100: 0 x
    get 8000: 0 x
    get 16000: 0 x
    keys 100: 0 2
    keys 8000: 0 2
    keys 16000: 0 2
    n0: 0 primary 0-16383
    n1: 0 replica of n0 fail
    readonly 100: 0 x, [x x], [x x]
    readonly 8000: 0 x, [x x], [x x]
    readonly 16000: 0 x, [x x], [x x]
    state: 0 ok
- version: valkey-9.1
  schedule: no-quorum-stays-pfail | 1,0 | stop 2 + stop 1
  outcome:
    epochs: 0 n0<n1
    get 100: 0 -CLUSTERDOWN The cluster is down
    get 8000: 0 -CLUSTERDOWN The cluster is down
    get 16000: 0 -CLUSTERDOWN The cluster is down
    keys 100: 0 2
    keys 8000: 0 2
    n0: 0 primary 0-8191
    n1: 0 primary 8192-16383 fail?
    n2: 0 replica of n0 fail?
    readonly 100: 0 -CLUSTERDOWN The cluster is down
    readonly 8000: 0 -CLUSTERDOWN The cluster is down
    readonly 16000: 0 -CLUSTERDOWN The cluster is down
    state: 0 fail
- version: valkey-9.1
  schedule: basic-failover | 1,1,1,1,1 | stop 0; cont 0
  outcome:
    epochs: 0,1,2,3,4,5,6,7,8,9 n1<n2<n3<n4<n5
    get 100: 0,1,2,3,4,6,7,8,9 -MOVED 100 n5; 5 x
    get 8000: 0,1,3,4,5,6,7,8,9 -MOVED 8000 n2; 2 x
    get 16000: 0,1,2,3,5,6,7,8,9 -MOVED 16000 n4; 4 x
    keys 100: 0,5 2
    keys 8000: 2,7 2
    keys 16000: 4,9 2
    link: 0,6,7,8,9 up
    n0: 0,1,2,3,4,5,6,7,8,9 replica of n5
    n1: 0,1,2,3,4,5,6,7,8,9 primary 3277-6553
    n2: 0,1,2,3,4,5,6,7,8,9 primary 6554-9829
    n3: 0,1,2,3,4,5,6,7,8,9 primary 9830-13106
    n4: 0,1,2,3,4,5,6,7,8,9 primary 13107-16383
    n5: 0,1,2,3,4,5,6,7,8,9 primary 0-3276
    n6: 0,1,2,3,4,5,6,7,8,9 replica of n1
    n7: 0,1,2,3,4,5,6,7,8,9 replica of n2
    n8: 0,1,2,3,4,5,6,7,8,9 replica of n3
    n9: 0,1,2,3,4,5,6,7,8,9 replica of n4
    readonly 100: 0,5 x, [x x], [x x]; 1,2,3,4,6,7,8,9 -MOVED 100 n5
    readonly 8000: 0,1,3,4,5,6,8,9 -MOVED 8000 n2; 2,7 x, [x x], [x x]
    readonly 16000: 0,1,2,3,5,6,7,8 -MOVED 16000 n4; 4,9 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8,9 ok
- version: valkey-9.1
  schedule: manual-failover-needs-primary | 1,1,1 replica_no_failover=true | stop 0 + failover 3
  outcome:
    epochs: 1,2,3,4,5 n0<n1<n2
    get 100: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    get 8000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    get 16000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    keys 100: 3 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 3,4,5 up
    n0: 1,2,3,4,5 primary 0-5460 fail nofailover
    n1: 1,2,3,4,5 primary 5461-10922 nofailover
    n2: 1,2,3,4,5 primary 10923-16383 nofailover
    n3: 1,2,3,4,5 replica of n0 nofailover
    n4: 1,2,3,4,5 replica of n1 nofailover
    n5: 1,2,3,4,5 replica of n2 nofailover
    readonly 100: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 8000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    state: 1,2,3,4,5 fail
- version: valkey-9.1
  schedule: two-failovers-in-a-shard | 2,1,1 | stop 0; stop 3; cont 0 + cont 3
  outcome:
    epochs: 0,1,2,3,4,5,6 n1<n2<n4
    get 100: 0,1,2,3,5,6 -MOVED 100 n4; 4 x
    get 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4 2
    keys 8000: 1,5 2
    keys 16000: 2,6 2
    link: 0,3,5,6 up
    n0: 0,1,2,3,4,5,6 replica of n4
    n1: 0,1,2,3,4,5,6 primary 5461-10922
    n2: 0,1,2,3,4,5,6 primary 10923-16383
    n3: 0,1,2,3,4,5,6 replica of n4
    n4: 0,1,2,3,4,5,6 primary 0-5460
    n5: 0,1,2,3,4,5,6 replica of n1
    n6: 0,1,2,3,4,5,6 replica of n2
    readonly 100: 0,3,4 x, [x x], [x x]; 1,2,5,6 -MOVED 100 n4
    readonly 8000: 0,2,3,4,6 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6 ok
- version: valkey-9.1
  schedule: no-failover-option | 1,1,1 replica_no_failover=true | stop 0
  outcome:
    epochs: 1,2,3,4,5 n0<n1<n2
    get 100: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    get 8000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    get 16000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    keys 100: 3 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 3,4,5 up
    n0: 1,2,3,4,5 primary 0-5460 fail nofailover
    n1: 1,2,3,4,5 primary 5461-10922 nofailover
    n2: 1,2,3,4,5 primary 10923-16383 nofailover
    n3: 1,2,3,4,5 replica of n0 nofailover
    n4: 1,2,3,4,5 replica of n1 nofailover
    n5: 1,2,3,4,5 replica of n2 nofailover
    readonly 100: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 8000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    readonly 16000: 1,2,3,4,5 -CLUSTERDOWN The cluster is down
    state: 1,2,3,4,5 fail
- version: valkey-9.1
  schedule: orphan-gets-replica | 2,2,0,1 | kill 8
  outcome:
    epochs: 0,1,2,3,4,5,6,7 n0<n1<n2<n3
    get 100: 0 x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,2,4,5,6,7 -MOVED 16000 n3; 3 x
    keys 100: 0,4,5 2
    keys 8000: 1,6 2
    keys 16000: 3,7 2
    link: 4,5,6,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-4095
    n1: 0,1,2,3,4,5,6,7 primary 4096-8191
    n2: 0,1,2,3,4,5,6,7 primary 8192-12287
    n3: 0,1,2,3,4,5,6,7 primary 12288-16383
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 replica of n0
    n6: 0,1,2,3,4,5,6,7 replica of n1
    n7: 0,1,2,3,4,5,6,7 replica of n3
    n8: 0,1,2,3,4,5,6,7 replica of n3 fail
    readonly 100: 0,4,5 x, [x x], [x x]; 1,2,3,6,7 -MOVED 100 n0
    readonly 8000: 0,2,3,4,5,7 -MOVED 8000 n1; 1,6 x, [x x], [x x]
    readonly 16000: 0,1,2,4,5,6 -MOVED 16000 n3; 3,7 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7 ok
- version: valkey-9.1
  schedule: forced-failover | 1,1,1 replica_no_failover=true | stop 0 + failover 3 force; cont 0
  outcome:
    epochs: 0,1,2,3,4,5 n1<n2<n3
    get 100: 0,1,2,4,5 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 0,4,5 up
    n0: 0,1,2,3,4,5 replica of n3 nofailover
    n1: 0,1,2,3,4,5 primary 5461-10922 nofailover
    n2: 0,1,2,3,4,5 primary 10923-16383 nofailover
    n3: 0,1,2,3,4,5 primary 0-5460 nofailover
    n4: 0,1,2,3,4,5 replica of n1 nofailover
    n5: 0,1,2,3,4,5 replica of n2 nofailover
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n3
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: shard-down-and-back | 1,1,1,1,1 | kill 5 + kill 6; kill 0; cmd 1 GET foo; start 0
  outcome:
    epochs: 0,1,2,3,4,7,8,9 n0<n1<n2<n3<n4
    get 100: 0 nil; 1,2,3,4,7,8,9 -MOVED 100 n0
    get 8000: 0,1,3,4,7,8,9 -MOVED 8000 n2; 2 x
    get 16000: 0,1,2,3,7,8,9 -MOVED 16000 n4; 4 x
    keys 8000: 2,7 2
    keys 16000: 4,9 2
    link: 7,8,9 up
    n0: 0,1,2,3,4,7,8,9 primary 0-3276
    n1: 0,1,2,3,4,7,8,9 primary 3277-6553
    n2: 0,1,2,3,4,7,8,9 primary 6554-9829
    n3: 0,1,2,3,4,7,8,9 primary 9830-13106
    n4: 0,1,2,3,4,7,8,9 primary 13107-16383
    n5: 0,1,2,3,4,7,8,9 replica of n0 fail
    n6: 0,1,2,3,4,7,8,9 replica of n1 fail
    n7: 0,1,2,3,4,7,8,9 replica of n2
    n8: 0,1,2,3,4,7,8,9 replica of n3
    n9: 0,1,2,3,4,7,8,9 replica of n4
    readonly 100: 0 nil, [nil nil], [nil nil]; 1,2,3,4,7,8,9 -MOVED 100 n0
    readonly 8000: 0,1,3,4,8,9 -MOVED 8000 n2; 2,7 x, [x x], [x x]
    readonly 16000: 0,1,2,3,7,8 -MOVED 16000 n4; 4,9 x, [x x], [x x]
    replies: -CLUSTERDOWN
    state: 0,1,2,3,4,7,8,9 ok
- version: valkey-9.1
  schedule: stale-primary-is-updated | 1,1,1,1,1 | kill 0; kill 5; start 0
  outcome:
    epochs: 0,1,2,3,4,6,7,8,9 n1<n2<n3<n4<n5
    get 100: 0,1,2,3,4,6,7,8,9 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,3,4,6,7,8,9 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,3,4,6,7,8,9 -CLUSTERDOWN The cluster is down
    keys 8000: 2,7 2
    keys 16000: 4,9 2
    link: 0 down; 6,7,8,9 up
    n0: 0,1,2,3,4,6,7,8,9 replica of n5
    n1: 0,1,2,3,4,6,7,8,9 primary 3277-6553
    n2: 0,1,2,3,4,6,7,8,9 primary 6554-9829
    n3: 0,1,2,3,4,6,7,8,9 primary 9830-13106
    n4: 0,1,2,3,4,6,7,8,9 primary 13107-16383
    n5: 0,1,2,3,4,6,7,8,9 primary 0-3276 fail
    n6: 0,1,2,3,4,6,7,8,9 replica of n1
    n7: 0,1,2,3,4,6,7,8,9 replica of n2
    n8: 0,1,2,3,4,6,7,8,9 replica of n3
    n9: 0,1,2,3,4,6,7,8,9 replica of n4
    readonly 100: 0,1,2,3,4,6,7,8,9 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,2,3,4,6,7,8,9 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,3,4,6,7,8,9 -CLUSTERDOWN The cluster is down
    state: 0,1,2,3,4,6,7,8,9 fail
- version: valkey-9.1
  schedule: emptied-primary-turns-replica | 1,1,1,2 slots=0-99,101-5460/5461-10922/10923-16383/100-100 | move 100 3 0
  outcome:
    epochs: 0,1,2,3,4,5,6,7,8 n1<n2<n0
    get 100: 0 x; 1,2,3,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4,7,8 2
    keys 8000: 1,5 2
    keys 16000: 2,6 2
    link: 3,4,5,6,7,8 up
    n0: 0,1,2,3,4,5,6,7,8 primary 0-5460
    n1: 0,1,2,3,4,5,6,7,8 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7,8 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7,8 replica of n0
    n4: 0,1,2,3,4,5,6,7,8 replica of n0
    n5: 0,1,2,3,4,5,6,7,8 replica of n1
    n6: 0,1,2,3,4,5,6,7,8 replica of n2
    n7: 0,1,2,3,4,5,6,7,8 replica of n0
    n8: 0,1,2,3,4,5,6,7,8 replica of n0
    readonly 100: 0,3,4,7,8 x, [x x], [x x]; 1,2,5,6 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6,7,8 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,7,8 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8 ok
- version: valkey-9.1
  schedule: lost-slot-drops-keys | 1,1 | cmd 1 CLUSTER BUMPEPOCH + half 100 0 1 t
  outcome:
    epochs: 0,1,2,3 n0<n1
    get 100: 0,2,3 -MOVED 100 n1; 1 nil
    get 8000: 0 x; 1,2,3 -MOVED 8000 n0
    get 16000: 0,2,3 -MOVED 16000 n1; 1 x
    keys 8000: 0,2 2
    keys 16000: 1,3 2
    link: 2,3 up
    n0: 0,1,2,3 primary 0-99 101-8191
    n1: 0,1,2,3 primary 100 8192-16383
    n2: 0,1,2,3 replica of n0
    n3: 0,1,2,3 replica of n1
    readonly 100: 0,2 -MOVED 100 n1; 1,3 nil, [nil nil], [nil nil]
    readonly 8000: 0,2 x, [x x], [x x]; 1,3 -MOVED 8000 n0
    readonly 16000: 0,2 -MOVED 16000 n1; 1,3 x, [x x], [x x]
    replies: BUMPED OK
    state: 0,1,2,3 ok
- version: valkey-9.1
  schedule: emptied-primary-keeps-replicas | 1,1,1,2 allow_replica_migration=false slots=0-99,101-5460/5461-10922/10923-16383/100-100 | move 100 3 0
  outcome:
    epochs: 0,1,2,3,4,5,6,7,8 n1<n2<n0
    get 100: 0 x; 1,2,3,4,5,6,7,8 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 0,4 2
    keys 8000: 1,5 2
    keys 16000: 2,6 2
    link: 4,5,6,7,8 up
    n0: 0,1,2,3,4,5,6,7,8 primary 0-5460
    n1: 0,1,2,3,4,5,6,7,8 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7,8 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7,8 primary
    n4: 0,1,2,3,4,5,6,7,8 replica of n0
    n5: 0,1,2,3,4,5,6,7,8 replica of n1
    n6: 0,1,2,3,4,5,6,7,8 replica of n2
    n7: 0,1,2,3,4,5,6,7,8 replica of n3
    n8: 0,1,2,3,4,5,6,7,8 replica of n3
    readonly 100: 0,4 x, [x x], [x x]; 1,2,3,5,6,7,8 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6,7,8 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,7,8 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8 ok
- version: valkey-9.1
  schedule: empty-primaries-do-not-count | 1 | add 2 + add 3 + add 4; stop 0; stop 1; cont 0
  outcome:
    epochs: 0,2,3,4 n0
    get 100: 0 x; 2,3,4 -MOVED 100 n0
    get 8000: 0 x; 2,3,4 -MOVED 8000 n0
    get 16000: 0 x; 2,3,4 -MOVED 16000 n0
    keys 100: 0 2
    keys 8000: 0 2
    keys 16000: 0 2
    n0: 0,2,3,4 primary 0-16383
    n1: 0,2,3,4 replica of n0 fail
    n2: 0,2,3,4 primary
    n3: 0,2,3,4 primary
    n4: 0,2,3,4 primary
    readonly 100: 0 x, [x x], [x x]; 2,3,4 -MOVED 100 n0
    readonly 8000: 0 x, [x x], [x x]; 2,3,4 -MOVED 8000 n0
    readonly 16000: 0 x, [x x], [x x]; 2,3,4 -MOVED 16000 n0
    state: 0,2,3,4 ok
- version: valkey-9.1
  schedule: promoted-orphan-gets-replica | 2,1,2 | kill 6; kill 2
  outcome:
    epochs: 0,1,3,4,5,7 n0<n1<n7
    get 100: 0 x; 1,3,4,5,7 -MOVED 100 n0
    get 8000: 0,3,4,5,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n7; 7 x
    keys 100: 0,3 2
    keys 8000: 1,5 2
    keys 16000: 4,7 2
    link: 3,4,5 up
    n0: 0,1,3,4,5,7 primary 0-5460
    n1: 0,1,3,4,5,7 primary 5461-10922
    n2: 0,1,3,4,5,7 primary fail
    n3: 0,1,3,4,5,7 replica of n0
    n4: 0,1,3,4,5,7 replica of n7
    n5: 0,1,3,4,5,7 replica of n1
    n6: 0,1,3,4,5,7 replica of n2 fail
    n7: 0,1,3,4,5,7 primary 10923-16383
    readonly 100: 0,3 x, [x x], [x x]; 1,4,5,7 -MOVED 100 n0
    readonly 8000: 0,3,4,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,5 -MOVED 16000 n7; 4,7 x, [x x], [x x]
    state: 0,1,3,4,5,7 ok
- version: valkey-9.1
  schedule: takeover-without-majority | 1,1,1,1,1 | stop 0 + stop 1 + stop 2; failover 5 takeover + failover 6 takeover + failover 7 takeover; cont 0 + cont 1 + cont 2
  outcome:
    epochs: 0,1,2,3,4,5,6,7,8,9 n3<n4<n5<n7<n6
    get 100: 0,1,2,3,4,6,7,8,9 -MOVED 100 n5; 5 x
    get 8000: 0,1,2,3,4,5,6,8,9 -MOVED 8000 n7; 7 x
    get 16000: 0,1,2,3,5,6,7,8,9 -MOVED 16000 n4; 4 x
    keys 100: 0,5 2
    keys 8000: 2,7 2
    keys 16000: 4,9 2
    link: 0,1,2,8,9 up
    n0: 0,1,2,3,4,5,6,7,8,9 replica of n5
    n1: 0,1,2,3,4,5,6,7,8,9 replica of n6
    n2: 0,1,2,3,4,5,6,7,8,9 replica of n7
    n3: 0,1,2,3,4,5,6,7,8,9 primary 9830-13106
    n4: 0,1,2,3,4,5,6,7,8,9 primary 13107-16383
    n5: 0,1,2,3,4,5,6,7,8,9 primary 0-3276
    n6: 0,1,2,3,4,5,6,7,8,9 primary 3277-6553
    n7: 0,1,2,3,4,5,6,7,8,9 primary 6554-9829
    n8: 0,1,2,3,4,5,6,7,8,9 replica of n3
    n9: 0,1,2,3,4,5,6,7,8,9 replica of n4
    readonly 100: 0,5 x, [x x], [x x]; 1,2,3,4,6,7,8,9 -MOVED 100 n5
    readonly 8000: 0,1,3,4,5,6,8,9 -MOVED 8000 n7; 2,7 x, [x x], [x x]
    readonly 16000: 0,1,2,3,5,6,7,8 -MOVED 16000 n4; 4,9 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8,9 ok
- version: valkey-9.1
  schedule: fix-migrating-only | 0,0 allow_replica_migration=false | half 100 0 1 m; fix
  outcome:
    epochs: 0,1 n0<n1
    get 100: 0 x; 1 -MOVED 100 n0
    get 8000: 0 x; 1 -MOVED 8000 n0
    get 16000: 0 -MOVED 16000 n1; 1 x
    keys 100: 0 2
    keys 8000: 0 2
    keys 16000: 1 2
    n0: 0,1 primary 0-8191
    n1: 0,1 primary 8192-16383
    readonly 100: 0 x, [x x], [x x]; 1 -MOVED 100 n0
    readonly 8000: 0 x, [x x], [x x]; 1 -MOVED 8000 n0
    readonly 16000: 0 -MOVED 16000 n1; 1 x, [x x], [x x]
    replies: OK
    state: 0,1 ok
- version: valkey-9.1
  schedule: fix-importing-only | 0,0 allow_replica_migration=false | half 100 0 1 i; fix
  outcome:
    epochs: 0,1 n0<n1
    get 100: 0 x; 1 -MOVED 100 n0
    get 8000: 0 x; 1 -MOVED 8000 n0
    get 16000: 0 -MOVED 16000 n1; 1 x
    keys 100: 0 2
    keys 8000: 0 2
    keys 16000: 1 2
    n0: 0,1 primary 0-8191
    n1: 0,1 primary 8192-16383
    readonly 100: 0 x, [x x], [x x]; 1 -MOVED 100 n0
    readonly 8000: 0 x, [x x], [x x]; 1 -MOVED 8000 n0
    readonly 16000: 0 -MOVED 16000 n1; 1 x, [x x], [x x]
    replies: OK
    state: 0,1 ok
- version: valkey-9.1
  schedule: redirects-in-open-slot | 0,0 | half 100 0 1 ima
  outcome:
    epochs: 0,1 n0<n1
    get 100: 0 -ASK 100 n1, x; 1 -MOVED 100 n0
    get 8000: 0 x; 1 -MOVED 8000 n0
    get 16000: 0 -MOVED 16000 n1; 1 x
    keys 100: 0,1 1
    keys 8000: 0 2
    keys 16000: 1 2
    n0: 0,1 primary 0-8191
    n1: 0,1 primary 8192-16383
    open: 0 [100->-n1]; 1 [100-<-n0]
    readonly 100: 0 -ASK 100 n1, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 1 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 8000: 0 x, [x x], [x x]; 1 -MOVED 8000 n0
    readonly 16000: 0 -MOVED 16000 n1; 1 x, [x x], [x x]
    replies: OK OK OK
    state: 0,1 ok
- version: valkey-9.1
  schedule: fix-keys-moved | 0,0 allow_replica_migration=false | half 100 0 1 miab; fix
  outcome:
    epochs: 0,1 n0<n1
    get 100: 0 -MOVED 100 n1; 1 x
    get 8000: 0 x; 1 -MOVED 8000 n0
    get 16000: 0 -MOVED 16000 n1; 1 x
    keys 100: 1 2
    keys 8000: 0 2
    keys 16000: 1 2
    n0: 0,1 primary 0-99 101-8191
    n1: 0,1 primary 100 8192-16383
    readonly 100: 0 -MOVED 100 n1; 1 x, [x x], [x x]
    readonly 8000: 0 x, [x x], [x x]; 1 -MOVED 8000 n0
    readonly 16000: 0 -MOVED 16000 n1; 1 x, [x x], [x x]
    replies: OK OK OK OK
    state: 0,1 ok
- version: valkey-9.1
  schedule: failover-loop | 1,1,1,1,1 | kill 2; start 2; kill 7; start 7; kill 9; start 9
  outcome:
    epochs: 0,1,2,3,4,5,6,7,8,9 n0<n1<n3<n4<n2
    get 100: 0 x; 1,2,3,4,5,6,7,8,9 -MOVED 100 n0
    get 8000: 0,1,3,4,5,6,7,8,9 -MOVED 8000 n2; 2 x
    get 16000: 0,1,2,3,5,6,7,8,9 -MOVED 16000 n4; 4 x
    keys 100: 0,5 2
    keys 8000: 2,7 2
    keys 16000: 4,9 2
    link: 5,6,7,8,9 up
    n0: 0,1,2,3,4,5,6,7,8,9 primary 0-3276
    n1: 0,1,2,3,4,5,6,7,8,9 primary 3277-6553
    n2: 0,1,2,3,4,5,6,7,8,9 primary 6554-9829
    n3: 0,1,2,3,4,5,6,7,8,9 primary 9830-13106
    n4: 0,1,2,3,4,5,6,7,8,9 primary 13107-16383
    n5: 0,1,2,3,4,5,6,7,8,9 replica of n0
    n6: 0,1,2,3,4,5,6,7,8,9 replica of n1
    n7: 0,1,2,3,4,5,6,7,8,9 replica of n2
    n8: 0,1,2,3,4,5,6,7,8,9 replica of n3
    n9: 0,1,2,3,4,5,6,7,8,9 replica of n4
    readonly 100: 0,5 x, [x x], [x x]; 1,2,3,4,6,7,8,9 -MOVED 100 n0
    readonly 8000: 0,1,3,4,5,6,8,9 -MOVED 8000 n2; 2,7 x, [x x], [x x]
    readonly 16000: 0,1,2,3,5,6,7,8 -MOVED 16000 n4; 4,9 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7,8,9 ok
- version: valkey-9.1
  schedule: replicas-see-open-slot | 1,1,1 allow_replica_migration=false | half 100 0 1 mia
  outcome:
    epochs: 0,1,2,3,4,5 n0<n1<n2
    get 100: 0 -ASK 100 n1, x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,1,3,4 1
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 3,4,5 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    open: 0,3 [100->-n1]; 1,4 [100-<-n0]
    readonly 100: 0,3 -ASK 100 n1, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 1,4 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot; 2,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: fix-closed-on-source | 0,0 allow_replica_migration=false | half 100 0 1 miabs; fix
  outcome:
    epochs: 0,1 n0<n1
    get 100: 0 -MOVED 100 n1; 1 x
    get 8000: 0 x; 1 -MOVED 8000 n0
    get 16000: 0 -MOVED 16000 n1; 1 x
    keys 100: 1 2
    keys 8000: 0 2
    keys 16000: 1 2
    n0: 0,1 primary 0-99 101-8191
    n1: 0,1 primary 100 8192-16383
    readonly 100: 0 -MOVED 100 n1; 1 x, [x x], [x x]
    readonly 8000: 0 x, [x x], [x x]; 1 -MOVED 8000 n0
    readonly 16000: 0 -MOVED 16000 n1; 1 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 0,1 ok
- version: valkey-9.1
  schedule: fix-closed-on-target | 0,0 allow_replica_migration=false | half 100 0 1 miabt; fix
  outcome:
    epochs: 0,1 n0<n1
    get 100: 0 -MOVED 100 n1; 1 x
    get 8000: 0 x; 1 -MOVED 8000 n0
    get 16000: 0 -MOVED 16000 n1; 1 x
    keys 100: 1 2
    keys 8000: 0 2
    keys 16000: 1 2
    n0: 0,1 primary 0-99 101-8191
    n1: 0,1 primary 100 8192-16383
    readonly 100: 0 -MOVED 100 n1; 1 x, [x x], [x x]
    readonly 8000: 0 x, [x x], [x x]; 1 -MOVED 8000 n0
    readonly 16000: 0 -MOVED 16000 n1; 1 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 0,1 ok
- version: valkey-9.1
  schedule: target-claims-abandoned-slot | 1,1,1 allow_replica_migration=false | half 100 0 1 miabs
  outcome:
    epochs: 0,1,2,3,4,5 n0<n2<n1
    get 100: 0,2,3,4,5 -MOVED 100 n1; 1 x
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 1,4 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 3,4,5 up
    n0: 0,1,2,3,4,5 primary 0-99 101-5460
    n1: 0,1,2,3,4,5 primary 100 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    readonly 100: 0,2,3,5 -MOVED 100 n1; 1,4 x, [x x], [x x]
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK OK OK
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: atomic-two-exports | 1,1,1 | move 100 0 1 atomic + move 101 0 2 atomic
  outcome:
    epochs: 0,1,2,3,4,5 n0<n1<n2
    get 100: 0,2,3,4,5 -MOVED 100 n1; 1 x
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 1,4 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 3,4,5 up
    n0: 0,1,2,3,4,5 primary 0-99 102-5460
    n1: 0,1,2,3,4,5 primary 100 5461-10922
    n2: 0,1,2,3,4,5 primary 101 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    readonly 100: 0,2,3,5 -MOVED 100 n1; 1,4 x, [x x], [x x]
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: new-replica-inherits-open-slot | 1,1,1 allow_replica_migration=false | half 100 0 1 mi; add 6 0 + add 7 1
  outcome:
    epochs: 0,1,2,3,4,5,6,7 n0<n1<n2
    get 100: 0 x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6,7 -MOVED 16000 n2; 2 x
    keys 100: 0,3,6 2
    keys 8000: 1,4,7 2
    keys 16000: 2,5 2
    link: 3,4,5,6,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-5460
    n1: 0,1,2,3,4,5,6,7 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7 replica of n0
    n4: 0,1,2,3,4,5,6,7 replica of n1
    n5: 0,1,2,3,4,5,6,7 replica of n2
    n6: 0,1,2,3,4,5,6,7 replica of n0
    n7: 0,1,2,3,4,5,6,7 replica of n1
    open: 0,3,6 [100->-n1]; 1,4,7 [100-<-n0]
    readonly 100: 0,3,6 x, [x x], [x x]; 1,4,7 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot; 2,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5,6 -MOVED 8000 n1; 1,4,7 x, [x x], [x x]
    readonly 16000: 0,1,3,4,6,7 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK
    state: 0,1,2,3,4,5,6,7 ok
- version: valkey-9.1
  schedule: open-slot-target-fails-over | 1,1,1 allow_replica_migration=false | half 100 0 1 mi; stop 1; cont 1
  outcome:
    epochs: 0,1,2,3,4,5 n0<n2<n4
    get 100: 0 x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,1,2,3,5 -MOVED 8000 n4; 4 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 1,3,5 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 replica of n4
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 primary 5461-10922
    n5: 0,1,2,3,4,5 replica of n2
    open: 0,3 [100->-n4]; 1,4 [100-<-n0]
    readonly 100: 0,3 x, [x x], [x x]; 1,4 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot; 2,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n4; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: setslot-waits-for-replica | 1,1,1 | stop 3; cmd 0 CLUSTER SETSLOT 100 MIGRATING @1 TIMEOUT 1000
  outcome:
    epochs: 0,1,2,4,5 n0<n1<n2
    get 100: 0 x; 1,2,4,5 -MOVED 100 n0
    get 8000: 0,2,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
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
    replies: -NOREPLICAS
    state: 0,1,2,4,5 ok
- version: valkey-9.1
  schedule: setslot-with-dead-replicas | 2,2,2 allow_replica_migration=false | kill 3 + kill 4 + kill 5; move 100 0 1
  outcome:
    epochs: 0,1,2,6,7,8 n0<n2<n1
    get 100: 0,2,6,7,8 -MOVED 100 n1; 1 x
    get 8000: 0,2,6,7,8 -MOVED 8000 n1; 1 x
    get 16000: 0,1,6,7,8 -MOVED 16000 n2; 2 x
    keys 100: 1,6 2
    keys 8000: 1,6 2
    keys 16000: 2,7,8 2
    link: 6,7,8 up
    n0: 0,1,2,6,7,8 primary 0-99 101-5460
    n1: 0,1,2,6,7,8 primary 100 5461-10922
    n2: 0,1,2,6,7,8 primary 10923-16383
    n3: 0,1,2,6,7,8 replica of n0 fail
    n4: 0,1,2,6,7,8 replica of n0 fail
    n5: 0,1,2,6,7,8 replica of n1 fail
    n6: 0,1,2,6,7,8 replica of n1
    n7: 0,1,2,6,7,8 replica of n2
    n8: 0,1,2,6,7,8 replica of n2
    readonly 100: 0,2,7,8 -MOVED 100 n1; 1,6 x, [x x], [x x]
    readonly 8000: 0,2,7,8 -MOVED 8000 n1; 1,6 x, [x x], [x x]
    readonly 16000: 0,1,6 -MOVED 16000 n2; 2,7,8 x, [x x], [x x]
    state: 0,1,2,6,7,8 ok
- version: valkey-9.1
  schedule: open-slot-source-fails-over | 1,1,1 allow_replica_migration=false | half 100 0 1 mi; stop 0; cont 0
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
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    open: 0,3 [100->-n1]; 1,4 [100-<-n3]
    readonly 100: 0,3 x, [x x], [x x]; 1,4 -MOVED 100 n3, -MOVED 100 n3, -TRYAGAIN Multiple keys request during rehashing of slot; 2,5 -MOVED 100 n3
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: atomic-to-empty-node | 1,1,1 | add 6; move 100 0 6 atomic
  outcome:
    epochs: 0,1,2,3,4,5,6 n0<n1<n2<n6
    get 100: 0,1,2,3,4,5 -MOVED 100 n6; 6 x
    get 8000: 0,2,3,4,5,6 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6 -MOVED 16000 n2; 2 x
    keys 100: 6 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 3,4,5 up
    n0: 0,1,2,3,4,5,6 primary 0-99 101-5460
    n1: 0,1,2,3,4,5,6 primary 5461-10922
    n2: 0,1,2,3,4,5,6 primary 10923-16383
    n3: 0,1,2,3,4,5,6 replica of n0
    n4: 0,1,2,3,4,5,6 replica of n1
    n5: 0,1,2,3,4,5,6 replica of n2
    n6: 0,1,2,3,4,5,6 primary 100
    readonly 100: 0,1,2,3,4,5 -MOVED 100 n6; 6 x, [x x], [x x]
    readonly 8000: 0,2,3,5,6 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4,6 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    state: 0,1,2,3,4,5,6 ok
- version: valkey-9.1
  schedule: empty-target-fails-over | 1,1,1 allow_replica_migration=false | add 6; add 7 6; half 100 0 6 mi; stop 6; cont 6
  outcome:
    epochs: 0,1,2,3,4,5,6,7 n0<n1<n2
    get 100: 0 x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6,7 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 3,4,5,6 up
    n0: 0,1,2,3,4,5,6,7 primary 0-5460
    n1: 0,1,2,3,4,5,6,7 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7 replica of n0
    n4: 0,1,2,3,4,5,6,7 replica of n1
    n5: 0,1,2,3,4,5,6,7 replica of n2
    n6: 0,1,2,3,4,5,6,7 replica of n7
    n7: 0,1,2,3,4,5,6,7 primary
    open: 0,3 [100->-n7]; 6,7 [100-<-n0]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0; 6,7 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 8000: 0,2,3,5,6,7 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4,6,7 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK
    state: 0,1,2,3,4,5,6,7 ok
