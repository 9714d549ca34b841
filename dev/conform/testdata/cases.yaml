- version: redis-8.8
  schedule: replica-keeps-keys-of-lost-slot | 1,1,1 | half 100 0 2 it
  outcome:
    epochs: 0,1,2,3,4,5 n0<n1<n2
    get 100: 0,1,3,4,5 -MOVED 100 n2; 2 nil
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 3,4,5 up
    n0: 0,1,2,3,4,5 primary 0-99 101-5460
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 primary 100 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    readonly 100: 0,1,3,4 -MOVED 100 n2; 2,5 nil, [nil nil], [nil nil]
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK
    state: 0,1,2,3,4,5 ok
- version: redis-8.8
  schedule: replica-asks-without-readonly | 1,1,1 | half 100 0 1 ima
  outcome:
    epochs: 0,1,2,3,4,5 n0<n1<n2
    get 100: 0 -ASK 100 n1, x; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,1,3 1
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 3,4,5 up
    n0: 0,1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    open: 0 [100->-n1]; 1 [100-<-n0]
    readonly 100: 0 -ASK 100 n1, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 1 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot; 2,4,5 -MOVED 100 n0; 3 nil, [nil x], [nil x]
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK
    state: 0,1,2,3,4,5 ok
- version: redis-8.8
  schedule: atomic | 1,1,1 | move 100 0 1 atomic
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
    state: 0,1,2,3,4,5 ok
- version: redis-8.8
  schedule: atomic-migration-ignores-open-slots | 1,1,1 | half 100 0 1 im; move 101 0 2 atomic
  outcome:
    epochs: 0,1,2,3,4,5 n0<n1<n2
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
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    open: 0 [100->-n1]; 1 [100-<-n0]
    readonly 100: 0,3 x, [x x], [x x]; 1 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot; 2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK
    state: 0,1,2,3,4,5 ok
- version: redis-8.8
  schedule: atomic-last-slot | 1,1,1,1 slots=0-99,101-5460/5461-10922/10923-16383/100-100 | move 100 3 0 atomic
  outcome:
    epochs: 0,1,2,3,4,5,6,7 n1<n2<n0
    get 100: 0 x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6,7 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4,7 2
    keys 8000: 1,5 2
    keys 16000: 2,6 2
    link: 3,4,5,6,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-5460
    n1: 0,1,2,3,4,5,6,7 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7 replica of n0
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 replica of n1
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,3,4,5,6,7 replica of n0
    readonly 100: 0,3,4,7 x, [x x], [x x]; 1,2,5,6 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,7 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7 ok
- version: redis-8.8
  schedule: migrating-slot-keeps-dead-target | 1,1,1 | half 100 0 1 ima; kill 1
  outcome:
    epochs: 0,2,3,4,5 n0<n2<n4
    get 100: 0 -ASK 100 n1, x; 2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,5 -MOVED 8000 n4; 4 x
    get 16000: 0,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 1
    keys 8000: 4 2
    keys 16000: 2,5 2
    link: 3,5 up
    n0: 0,2,3,4,5 primary 0-5460
    n1: 0,2,3,4,5 primary fail
    n2: 0,2,3,4,5 primary 10923-16383
    n3: 0,2,3,4,5 replica of n0
    n4: 0,2,3,4,5 primary 5461-10922
    n5: 0,2,3,4,5 replica of n2
    open: 0 [100->-n1]
    readonly 100: 0 -ASK 100 n1, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 2,4,5 -MOVED 100 n0; 3 nil, [nil x], [nil x]
    readonly 8000: 0,2,3,5 -MOVED 8000 n4; 4 x, [x x], [x x]
    readonly 16000: 0,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK
    state: 0,2,3,4,5 ok
- version: redis-8.8
  schedule: target-does-not-claim-abandoned-slot | 1,1,1 | half 100 0 1 imab; delslots 0 100
  outcome:
    epochs: 0,1,2,3,4,5 n0<n1<n2
    get 100: 0 -CLUSTERDOWN Hash slot not served; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0 -CLUSTERDOWN The cluster is down; 1 x; 2,3,4,5 -MOVED 8000 n1
    get 16000: 0 -CLUSTERDOWN The cluster is down; 1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 1 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 3,4,5 up
    n0: 0 primary 0-99 101-5460; 1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    open: 0 [100->-n1]; 1 [100-<-n0]
    readonly 100: 0 -CLUSTERDOWN Hash slot not served; 1 -MOVED 100 n0, -MOVED 100 n0, [x x]; 2,4,5 -MOVED 100 n0; 3 nil, [nil nil], [nil nil]
    readonly 8000: 0 -CLUSTERDOWN The cluster is down; 1,4 x, [x x], [x x]; 2,3,5 -MOVED 8000 n1
    readonly 16000: 0 -CLUSTERDOWN The cluster is down; 1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK OK
    state: 0 fail; 1,2,3,4,5 ok
- version: redis-8.8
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
- version: redis-8.8
  schedule: atomic-of-open-slot | 1,1,1 | half 100 0 1 im; move 100 0 2 atomic
  outcome:
    epochs: 0,1,2,3,4,5 n0<n1<n2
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
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    open: 0 [100->-n1]; 1 [100-<-n0]
    readonly 100: 0,3 x, [x x], [x x]; 1 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot; 2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK
    state: 0,1,2,3,4,5 ok
- version: redis-8.8
  schedule: atomic-from-frozen-source | 1,1,1 | stop 0 + move 100 0 1 atomic; cont 0
  outcome:
    epochs: 0,1,2,3,4,5 n2<n3<n1
    get 100: 0,2,3,4,5 -MOVED 100 n1; 1 x
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 1,4 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 0,4,5 up
    n0: 0,1,2,3,4,5 replica of n3
    n1: 0,1,2,3,4,5 primary 100 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 primary 0-99 101-5460
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    readonly 100: 0,2,3,5 -MOVED 100 n1; 1,4 x, [x x], [x x]
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: atomic-migration-ignores-open-slots | 1,1,1 | half 100 0 1 im; move 101 0 2 atomic
  outcome:
    epochs: 0,1,2,3,4,5 n0<n1<n2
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
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    open: 0,3 [100->-n1]; 1,4 [100-<-n0]
    readonly 100: 0,3 x, [x x], [x x]; 1,4 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot; 2,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK
    state: 0,1,2,3,4,5 ok
- version: redis-8.8
  schedule: cluster-fix-leaves-abandoned-slot-open | 1,1,1 | half 100 0 1 imab; failover 3; delslots 3 100; fix
  outcome:
    epochs: 0,1,2,3,4,5 n2<n3<n1
    get 100: 0,2,3,4,5 -MOVED 100 n1; 1 x
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 1,4 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 0,4,5 up
    n0: 0,1,2,3,4,5 replica of n3
    n1: 0,1,2,3,4,5 primary 100 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 primary 0-99 101-5460
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    readonly 100: 0,2,3,5 -MOVED 100 n1; 1,4 x, [x x], [x x]
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK OK
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: replica-keeps-keys-of-lost-slot | 1,1,1 | half 100 0 2 it
  outcome:
    epochs: 0,1,2,3,4,5 n0<n1<n2
    get 100: 0,1,3,4,5 -MOVED 100 n2; 2 nil
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 3,4,5 up
    n0: 0,1,2,3,4,5 primary 0-99 101-5460
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 primary 100 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    readonly 100: 0,1,3,4 -MOVED 100 n2; 2,5 nil, [nil nil], [nil nil]
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK
    state: 0,1,2,3,4,5 ok
- version: redis-7.0
  schedule: unsynced-replica-wins-election | 1,1,1 migration_barrier=10 sync_delay=15 | write 16000 2 20; replicate 5 0; kill 0
  outcome:
    epochs: 1,2,3,4,5 n1<n2<n5
    get 100: 1,2,3,4 -MOVED 100 n5; 5 nil
    get 8000: 1 x; 2,3,4,5 -MOVED 8000 n1
    get 16000: 1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 3 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 3 down; 4 up
    n0: 1,2,3,4,5 primary fail
    n1: 1,2,3,4,5 primary 5461-10922
    n2: 1,2,3,4,5 primary 10923-16383
    n3: 1,2,3,4,5 replica of n5
    n4: 1,2,3,4,5 replica of n1
    n5: 1,2,3,4,5 primary 0-5460
    readonly 100: 1,2,4 -MOVED 100 n5; 3 x, [x x], [x x]; 5 nil, [nil nil], [nil nil]
    readonly 8000: 1,4 x, [x x], [x x]; 2,3,5 -MOVED 8000 n1
    readonly 16000: 1,3,4,5 -MOVED 16000 n2; 2 x, [x x], [x x]
    state: 1,2,3,4,5 ok
- version: valkey-9.1
  schedule: replica-asks-without-readonly | 1,1,1 | half 100 0 1 ima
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
- version: redis-8.8
  schedule: unsynced-replica-wins-election | 1,1,1 migration_barrier=10 sync_delay=15 | write 16000 2 20; replicate 5 0; kill 0
  outcome:
    epochs: 1,2,3,4,5 n1<n2<n5
    get 100: 1,2,3,4 -MOVED 100 n5; 5 nil
    get 8000: 1 x; 2,3,4,5 -MOVED 8000 n1
    get 16000: 1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 3 2
    keys 8000: 1,4 2
    keys 16000: 2 2
    link: 3 down; 4 up
    n0: 1,2,3,4,5 primary fail
    n1: 1,2,3,4,5 primary 5461-10922
    n2: 1,2,3,4,5 primary 10923-16383
    n3: 1,2,3,4,5 replica of n5
    n4: 1,2,3,4,5 replica of n1
    n5: 1,2,3,4,5 primary 0-5460
    readonly 100: 1,2,4 -MOVED 100 n5; 3 x, [x x], [x x]; 5 nil, [nil nil], [nil nil]
    readonly 8000: 1,4 x, [x x], [x x]; 2,3,5 -MOVED 8000 n1
    readonly 16000: 1,3,4,5 -MOVED 16000 n2; 2 x, [x x], [x x]
    state: 1,2,3,4,5 ok
- version: valkey-9.1
  schedule: cluster-fix-leaves-abandoned-slot-open | 1,1,1 | half 100 0 1 imab; failover 3; delslots 3 100; fix
  outcome:
    epochs: 0,1,2,3,4,5 n2<n3<n1
    get 100: 0,2,3,4,5 -MOVED 100 n1; 1 x
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 1,4 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 0,4,5 up
    n0: 0,1,2,3,4,5 replica of n3
    n1: 0,1,2,3,4,5 primary 100 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 primary 0-99 101-5460
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    readonly 100: 0,2,3,5 -MOVED 100 n1; 1,4 x, [x x], [x x]
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK OK
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: atomic | 1,1,1 | move 100 0 1 atomic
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
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: migrating-slot-keeps-dead-target | 1,1,1 | half 100 0 1 ima; kill 1
  outcome:
    epochs: 0,2,3,4,5 n0<n2<n4
    get 100: 0 -ASK 100 n4, x; 2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,5 -MOVED 8000 n4; 4 x
    get 16000: 0,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4 1
    keys 8000: 4 2
    keys 16000: 2,5 2
    link: 3,5 up
    n0: 0,2,3,4,5 primary 0-5460
    n1: 0,2,3,4,5 primary fail
    n2: 0,2,3,4,5 primary 10923-16383
    n3: 0,2,3,4,5 replica of n0
    n4: 0,2,3,4,5 primary 5461-10922
    n5: 0,2,3,4,5 replica of n2
    open: 0,3 [100->-n4]; 4 [100-<-n0]
    readonly 100: 0,3 -ASK 100 n4, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 2,5 -MOVED 100 n0; 4 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 8000: 0,2,3,5 -MOVED 8000 n4; 4 x, [x x], [x x]
    readonly 16000: 0,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK
    state: 0,2,3,4,5 ok
- version: redis-8.8
  schedule: forget-ban-ends-early | 1,1,1 | forget 5 1; wait; wait; wait; kill 1; wait
  outcome:
    epochs: 0,2,3,5 n0<n2; 4 n0<n1<n2
    get 100: 0,2,3,5 -CLUSTERDOWN The cluster is down; 4 -MOVED 100 n0
    get 8000: 0,2,3,5 -CLUSTERDOWN Hash slot not served; 4 -MOVED 8000 n1
    get 16000: 0,2,3,5 -CLUSTERDOWN The cluster is down; 4 -MOVED 16000 n2
    keys 100: 0,3 2
    keys 8000: 4 2
    keys 16000: 2,5 2
    link: 3,5 up; 4 down
    n0: 0,2,3,4,5 primary 0-5460
    n1: 4 primary 5461-10922 fail?
    n2: 0,2,3,4,5 primary 10923-16383
    n3: 0,2,3,4,5 replica of n0
    n4: 0,2,3,5 replica of -; 4 replica of n1
    n5: 0,2,3,4,5 replica of n2
    readonly 100: 0,2,3,5 -CLUSTERDOWN The cluster is down; 4 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -CLUSTERDOWN Hash slot not served; 4 x, [x x], [x x]
    readonly 16000: 0,2,3,5 -CLUSTERDOWN The cluster is down; 4 -MOVED 16000 n2
    state: 0,2,3,5 fail; 4 ok
- version: valkey-9.1
  schedule: target-does-not-claim-abandoned-slot | 1,1,1 | half 100 0 1 imab; delslots 0 100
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
    replies: OK OK OK OK
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: atomic-last-slot | 1,1,1,1 slots=0-99,101-5460/5461-10922/10923-16383/100-100 | move 100 3 0 atomic
  outcome:
    epochs: 0,1,2,3,4,5,6,7 n1<n2<n0
    get 100: 0 x; 1,2,3,4,5,6,7 -MOVED 100 n0
    get 8000: 0,2,3,4,5,6,7 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5,6,7 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4,7 2
    keys 8000: 1,5 2
    keys 16000: 2,6 2
    link: 3,4,5,6,7 up
    n0: 0,1,2,3,4,5,6,7 primary 0-5460
    n1: 0,1,2,3,4,5,6,7 primary 5461-10922
    n2: 0,1,2,3,4,5,6,7 primary 10923-16383
    n3: 0,1,2,3,4,5,6,7 replica of n0
    n4: 0,1,2,3,4,5,6,7 replica of n0
    n5: 0,1,2,3,4,5,6,7 replica of n1
    n6: 0,1,2,3,4,5,6,7 replica of n2
    n7: 0,1,2,3,4,5,6,7 replica of n0
    readonly 100: 0,3,4,7 x, [x x], [x x]; 1,2,5,6 -MOVED 100 n0
    readonly 8000: 0,2,3,4,6,7 -MOVED 8000 n1; 1,5 x, [x x], [x x]
    readonly 16000: 0,1,3,4,5,7 -MOVED 16000 n2; 2,6 x, [x x], [x x]
    state: 0,1,2,3,4,5,6,7 ok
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
- version: redis-7.0
  schedule: replica-keeps-keys-of-lost-slot | 1,1,1 | half 100 0 2 it
  outcome:
    epochs: 0,1,2,3,4,5 n0<n1<n2
    get 100: 0,1,3,4,5 -MOVED 100 n2; 2 nil
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 3 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 3,4,5 up
    n0: 0,1,2,3,4,5 primary 0-99 101-5460
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 primary 100 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    readonly 100: 0,1,3,4 -MOVED 100 n2; 2,5 nil, [nil nil], [nil nil]
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: atomic-of-open-slot | 1,1,1 | half 100 0 1 im; move 100 0 2 atomic
  outcome:
    epochs: 0,1,2,3,4,5 n0<n1<n2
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
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    open: 0,3 [100->-n1]; 1,4 [100-<-n0]
    readonly 100: 0,3 x, [x x], [x x]; 1,4 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot; 2,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: atomic-to-frozen-target | 1,1,1 | stop 1 + move 100 0 1 atomic; cont 1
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
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n4; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    state: 0,1,2,3,4,5 ok
- version: redis-7.0
  schedule: replica-asks-without-readonly | 1,1,1 | half 100 0 1 ima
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
    open: 0 [100->-n1]; 1 [100-<-n0]
    readonly 100: 0 -ASK 100 n1, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 1 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot; 2,4,5 -MOVED 100 n0; 3 nil, [nil x], [nil x]
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK
    state: 0,1,2,3,4,5 ok
- version: redis-7.0
  schedule: migrating-slot-keeps-dead-target | 1,1,1 | half 100 0 1 ima; kill 1
  outcome:
    epochs: 0,2,3,4,5 n0<n2<n4
    get 100: 0 -ASK 100 n1, x; 2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,5 -MOVED 8000 n4; 4 x
    get 16000: 0,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3,4 1
    keys 8000: 4 2
    keys 16000: 2,5 2
    link: 3,5 up
    n0: 0,2,3,4,5 primary 0-5460
    n1: 0,2,3,4,5 primary fail
    n2: 0,2,3,4,5 primary 10923-16383
    n3: 0,2,3,4,5 replica of n0
    n4: 0,2,3,4,5 primary 5461-10922
    n5: 0,2,3,4,5 replica of n2
    open: 0 [100->-n1]
    readonly 100: 0 -ASK 100 n1, -TRYAGAIN Multiple keys request during rehashing of slot, -TRYAGAIN Multiple keys request during rehashing of slot; 2,4,5 -MOVED 100 n0; 3 nil, [nil x], [nil x]
    readonly 8000: 0,2,3,5 -MOVED 8000 n4; 4 x, [x x], [x x]
    readonly 16000: 0,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK
    state: 0,2,3,4,5 ok
- version: valkey-9.1
  schedule: unsynced-replica-wins-election | 1,1,1 migration_barrier=10 sync_delay=15 | write 16000 2 20; replicate 5 0; kill 0
  outcome:
    epochs: 1,2,3,4,5 n1<n2<n3
    get 100: 1,2,4,5 -MOVED 100 n3; 3 x
    get 8000: 1 x; 2,3,4,5 -MOVED 8000 n1
    get 16000: 1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 3 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 4 up; 5 down
    n0: 1,2,3,4,5 primary fail
    n1: 1,2,3,4,5 primary 5461-10922
    n2: 1,2,3,4,5 primary 10923-16383
    n3: 1,2,3,4,5 primary 0-5460
    n4: 1,2,3,4,5 replica of n1
    n5: 1,2,3,4,5 replica of n3
    readonly 100: 1,2,4 -MOVED 100 n3; 3 x, [x x], [x x]; 5 nil, [nil nil], [nil nil]
    readonly 8000: 1,4 x, [x x], [x x]; 2,3,5 -MOVED 8000 n1
    readonly 16000: 1,3,4,5 -MOVED 16000 n2; 2 x, [x x], [x x]
    state: 1,2,3,4,5 ok
- version: valkey-9.1
  schedule: forget-ban-ends-early | 1,1,1 | forget 5 1; wait; wait; wait; kill 1; wait
  outcome:
    epochs: 0,2,3,5 n0<n2; 4 n0<n1<n2
    get 100: 0,2,3,5 -CLUSTERDOWN The cluster is down; 4 -MOVED 100 n0
    get 8000: 0,2,3,5 -CLUSTERDOWN Hash slot not served; 4 -MOVED 8000 n1
    get 16000: 0,2,3,5 -CLUSTERDOWN The cluster is down; 4 -MOVED 16000 n2
    keys 100: 0,3 2
    keys 8000: 4 2
    keys 16000: 2,5 2
    link: 3,5 up; 4 down
    n0: 0,2,3,4,5 primary 0-5460
    n1: 4 primary 5461-10922 fail?
    n2: 0,2,3,4,5 primary 10923-16383
    n3: 0,2,3,4,5 replica of n0
    n4: 0,2,3,5 replica of -; 4 replica of n1
    n5: 0,2,3,4,5 replica of n2
    readonly 100: 0,2,3,5 -CLUSTERDOWN The cluster is down; 4 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -CLUSTERDOWN Hash slot not served; 4 x, [x x], [x x]
    readonly 16000: 0,2,3,5 -CLUSTERDOWN The cluster is down; 4 -MOVED 16000 n2
    state: 0,2,3,5 fail; 4 ok
- version: redis-7.0
  schedule: target-does-not-claim-abandoned-slot | 1,1,1 | half 100 0 1 imab; delslots 0 100
  outcome:
    epochs: 0,1,2,3,4,5 n0<n1<n2
    get 100: 0 -CLUSTERDOWN Hash slot not served; 1,2,3,4,5 -MOVED 100 n0
    get 8000: 0 -CLUSTERDOWN The cluster is down; 1 x; 2,3,4,5 -MOVED 8000 n1
    get 16000: 0 -CLUSTERDOWN The cluster is down; 1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 1,4 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 3,4,5 up
    n0: 0 primary 0-99 101-5460; 1,2,3,4,5 primary 0-5460
    n1: 0,1,2,3,4,5 primary 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    open: 0 [100->-n1]; 1 [100-<-n0]
    readonly 100: 0 -CLUSTERDOWN Hash slot not served; 1 -MOVED 100 n0, -MOVED 100 n0, [x x]; 2,4,5 -MOVED 100 n0; 3 nil, [nil nil], [nil nil]
    readonly 8000: 0 -CLUSTERDOWN The cluster is down; 1,4 x, [x x], [x x]; 2,3,5 -MOVED 8000 n1
    readonly 16000: 0 -CLUSTERDOWN The cluster is down; 1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK OK
    state: 0 fail; 1,2,3,4,5 ok
- version: redis-7.0
  schedule: cluster-fix-leaves-abandoned-slot-open | 1,1,1 | half 100 0 1 imab; failover 3; delslots 3 100; fix
  outcome:
    epochs: 0,1,2,3,4,5 n2<n3<n1
    get 100: 0,2,3,4,5 -MOVED 100 n1; 1 x
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 1,4 2
    keys 8000: 1,4 2
    keys 16000: 2,5 2
    link: 0,4,5 up
    n0: 0,1,2,3,4,5 replica of n3
    n1: 0,1,2,3,4,5 primary 100 5461-10922
    n2: 0,1,2,3,4,5 primary 10923-16383
    n3: 0,1,2,3,4,5 primary 0-99 101-5460
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    readonly 100: 0,2,3,5 -MOVED 100 n1; 1,4 x, [x x], [x x]
    readonly 8000: 0,2,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK OK
    state: 0,1,2,3,4,5 ok
- version: redis-7.0
  schedule: forget-ban-ends-early | 1,1,1 | forget 5 1; wait; wait; wait; kill 1; wait
  outcome:
    epochs: 0,2,3,4,5 n0<n2<n4
    get 100: 0 x; 2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,5 -MOVED 8000 n4; 4 x
    get 16000: 0,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 8000: 4 2
    keys 16000: 2,5 2
    link: 3,5 up
    n0: 0,2,3,4,5 primary 0-5460
    n1: 0,2,3,4 primary fail
    n2: 0,2,3,4,5 primary 10923-16383
    n3: 0,2,3,4,5 replica of n0
    n4: 0,2,3,4,5 primary 5461-10922
    n5: 0,2,3,4,5 replica of n2
    readonly 100: 0,3 x, [x x], [x x]; 2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n4; 4 x, [x x], [x x]
    readonly 16000: 0,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    state: 0,2,3,4,5 ok
- version: redis-8.8
  schedule: atomic-to-open-target | 1,1,1 | half 8000 1 2 im; move 100 0 2 atomic
  outcome:
    epochs: 0,1,2,3,4,5 n0<n1<n2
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
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    open: 1 [8000->-n2]; 2 [8000-<-n1]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,3,5 -MOVED 8000 n1; 1,4 x, [x x], [x x]; 2 -MOVED 8000 n1, -MOVED 8000 n1, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK
    state: 0,1,2,3,4,5 ok
- version: redis-7.0
  schedule: shutdown-saves-pfail | 1,1,1,1 | partition 0,3; restart 1
  outcome:
    epochs: 0,1,2,3,4,5,6,7 n0<n1<n2<n3
    get 100: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    keys 100: 0,4 2
    keys 16000: 3,7 2
    link: 4,5,6,7 up
    n0: 0,3 primary 0-4095; 1,2,4,5,6,7 primary 0-4095 fail?
    n1: 0,3 primary 4096-8191 fail?; 1,2,4,5,6,7 primary 4096-8191
    n2: 0,3 primary 8192-12287 fail?; 1,2,4,5,6,7 primary 8192-12287
    n3: 0,3 primary 12288-16383; 1,2,4,5,6,7 primary 12288-16383 fail?
    n4: 0,3 replica of n0 fail?; 1,2,4,5,6,7 replica of n0
    n5: 0,3 replica of n1 fail?; 1,2,4,5,6,7 replica of n1
    n6: 0,3 replica of n2 fail?; 1,2,4,5,6,7 replica of n2
    n7: 0,3 replica of n3 fail?; 1,2,4,5,6,7 replica of n3
    readonly 100: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    state: 0,1,2,3,4,5,6,7 fail
- version: redis-8.8
  schedule: shutdown-saves-pfail | 1,1,1,1 | partition 0,3; restart 1
  outcome:
    epochs: 0,1,2,3,4,5,6,7 n0<n1<n2<n3
    get 100: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    keys 100: 0,4 2
    keys 16000: 3,7 2
    link: 4,5,6,7 up
    n0: 0,3 primary 0-4095; 1,2,4,5,6,7 primary 0-4095 fail?
    n1: 0,3 primary 4096-8191 fail?; 1,2,4,5,6,7 primary 4096-8191
    n2: 0,3 primary 8192-12287 fail?; 1,2,4,5,6,7 primary 8192-12287
    n3: 0,3 primary 12288-16383; 1,2,4,5,6,7 primary 12288-16383 fail?
    n4: 0,3 replica of n0 fail?; 1,2,4,5,6,7 replica of n0
    n5: 0,3 replica of n1 fail?; 1,2,4,5,6,7 replica of n1
    n6: 0,3 replica of n2 fail?; 1,2,4,5,6,7 replica of n2
    n7: 0,3 replica of n3 fail?; 1,2,4,5,6,7 replica of n3
    readonly 100: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    state: 0,1,2,3,4,5,6,7 fail
- version: valkey-9.1
  schedule: atomic-to-open-target | 1,1,1 | half 8000 1 2 im; move 100 0 2 atomic
  outcome:
    epochs: 0,1,2,3,4,5 n0<n1<n2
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
    n3: 0,1,2,3,4,5 replica of n0
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    open: 1,4 [8000->-n2]; 2,5 [8000-<-n1]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n0
    readonly 8000: 0,3 -MOVED 8000 n1; 1,4 x, [x x], [x x]; 2,5 -MOVED 8000 n1, -MOVED 8000 n1, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: forget-closes-open-slot | 1,1,1 | half 100 0 1 im; kill 1; forget 0,2,3,4,5 1
  outcome:
    epochs: 0,2,3,4,5 n0<n2<n4
    get 100: 0 x; 2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,5 -MOVED 8000 n4; 4 x
    get 16000: 0,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 8000: 4 2
    keys 16000: 2,5 2
    link: 3,5 up
    n0: 0,2,3,4,5 primary 0-5460
    n2: 0,2,3,4,5 primary 10923-16383
    n3: 0,2,3,4,5 replica of n0
    n4: 0,2,3,4,5 primary 5461-10922
    n5: 0,2,3,4,5 replica of n2
    open: 0,3 [100->-n4]; 4 [100-<-n0]
    readonly 100: 0,3 x, [x x], [x x]; 2,5 -MOVED 100 n0; 4 -MOVED 100 n0, -MOVED 100 n0, -TRYAGAIN Multiple keys request during rehashing of slot
    readonly 8000: 0,2,3,5 -MOVED 8000 n4; 4 x, [x x], [x x]
    readonly 16000: 0,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK
    state: 0,2,3,4,5 ok
- version: redis-7.0
  schedule: promoted-replica-has-foreign-keys | 1,1,1 | half 8000 1 0 ima; half 8000 1 2 imabt; failover 3
  outcome:
    epochs: 0,1,2,3,4,5 n1<n2<n3
    get 100: 0,1,2,4,5 -MOVED 100 n3; 3 x
    get 8000: 0,1,3,4,5 -MOVED 8000 n2; 2 nil, x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 8000: 0,2,3,5 1
    keys 16000: 2,5 2
    link: 0,4,5 up
    n0: 0,1,2,3,4,5 replica of n3
    n1: 0,1,2,3,4,5 primary 5461-7999 8001-10922
    n2: 0,1,2,3,4,5 primary 8000 10923-16383
    n3: 0,1,2,3,4,5 primary 0-5460
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    open: 1 [8000->-n2]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n3
    readonly 8000: 0,1,3,4 -MOVED 8000 n2; 2,5 nil, [nil x], [nil x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK OK OK NOKEY OK OK
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: shutdown-saves-pfail | 1,1,1,1 | partition 0,3; restart 1
  outcome:
    epochs: 0,1,2,3,4,5,6,7 n0<n1<n2<n3
    get 100: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    get 8000: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    get 16000: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    keys 100: 0,4 2
    keys 16000: 3,7 2
    link: 4,5,6,7 up
    n0: 0,3 primary 0-4095; 1,2,4,5,6,7 primary 0-4095 fail
    n1: 0,3 primary 4096-8191 fail?; 1,2,4,5,6,7 primary 4096-8191
    n2: 0,3 primary 8192-12287 fail?; 1,2,4,5,6,7 primary 8192-12287
    n3: 0,3 primary 12288-16383; 1,2,4,5,6,7 primary 12288-16383 fail
    n4: 0,3 replica of n0 fail?; 1,2,4,5,6,7 replica of n0
    n5: 0,3 replica of n1 fail?; 1,2,4,5,6,7 replica of n1
    n6: 0,3 replica of n2 fail?; 1,2,4,5,6,7 replica of n2
    n7: 0,3 replica of n3 fail?; 1,2,4,5,6,7 replica of n3
    readonly 100: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    readonly 8000: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    readonly 16000: 0,1,2,3,4,5,6,7 -CLUSTERDOWN The cluster is down
    state: 0,1,2,3,4,5,6,7 fail
- version: redis-7.0
  schedule: forget-closes-open-slot | 1,1,1 | half 100 0 1 im; kill 1; forget 0,2,3,4,5 1
  outcome:
    epochs: 0,2,3,4,5 n0<n2<n4
    get 100: 0 x; 2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,5 -MOVED 8000 n4; 4 x
    get 16000: 0,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 8000: 4 2
    keys 16000: 2,5 2
    link: 3,5 up
    n0: 0,2,3,4,5 primary 0-5460
    n2: 0,2,3,4,5 primary 10923-16383
    n3: 0,2,3,4,5 replica of n0
    n4: 0,2,3,4,5 primary 5461-10922
    n5: 0,2,3,4,5 replica of n2
    readonly 100: 0,3 x, [x x], [x x]; 2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n4; 4 x, [x x], [x x]
    readonly 16000: 0,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK
    state: 0,2,3,4,5 ok
- version: redis-8.8
  schedule: promoted-replica-has-foreign-keys | 1,1,1 | half 8000 1 0 ima; half 8000 1 2 imabt; failover 3
  outcome:
    epochs: 0,1,2,3,4,5 n1<n2<n3
    get 100: 0,1,2,4,5 -MOVED 100 n3; 3 x
    get 8000: 0,1,3,4,5 -MOVED 8000 n2; 2 nil, x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 8000: 2,5 1
    keys 16000: 2,5 2
    link: 0,4,5 up
    n0: 0,1,2,3,4,5 replica of n3
    n1: 0,1,2,3,4,5 primary 5461-7999 8001-10922
    n2: 0,1,2,3,4,5 primary 8000 10923-16383
    n3: 0,1,2,3,4,5 primary 0-5460
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    open: 1 [8000->-n2]
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n3
    readonly 8000: 0,1,3,4 -MOVED 8000 n2; 2,5 nil, [nil x], [nil x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK OK OK NOKEY OK OK
    state: 0,1,2,3,4,5 ok
- version: redis-8.8
  schedule: forget-closes-open-slot | 1,1,1 | half 100 0 1 im; kill 1; forget 0,2,3,4,5 1
  outcome:
    epochs: 0,2,3,4,5 n0<n2<n4
    get 100: 0 x; 2,3,4,5 -MOVED 100 n0
    get 8000: 0,2,3,5 -MOVED 8000 n4; 4 x
    get 16000: 0,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 8000: 4 2
    keys 16000: 2,5 2
    link: 3,5 up
    n0: 0,2,3,4,5 primary 0-5460
    n2: 0,2,3,4,5 primary 10923-16383
    n3: 0,2,3,4,5 replica of n0
    n4: 0,2,3,4,5 primary 5461-10922
    n5: 0,2,3,4,5 replica of n2
    readonly 100: 0,3 x, [x x], [x x]; 2,4,5 -MOVED 100 n0
    readonly 8000: 0,2,3,5 -MOVED 8000 n4; 4 x, [x x], [x x]
    readonly 16000: 0,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK
    state: 0,2,3,4,5 ok
- version: valkey-9.1
  schedule: promoted-replica-has-foreign-keys | 1,1,1 | half 8000 1 0 ima; half 8000 1 2 imabt; failover 3
  outcome:
    epochs: 0,1,2,3,4,5 n1<n2<n3
    get 100: 0,1,2,4,5 -MOVED 100 n3; 3 x
    get 8000: 0,1,3,4,5 -MOVED 8000 n2; 2 nil, x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 8000: 2,5 1
    keys 16000: 2,5 2
    link: 0,4,5 up
    n0: 0,1,2,3,4,5 replica of n3
    n1: 0,1,2,3,4,5 primary 5461-7999 8001-10922
    n2: 0,1,2,3,4,5 primary 8000 10923-16383
    n3: 0,1,2,3,4,5 primary 0-5460
    n4: 0,1,2,3,4,5 replica of n1
    n5: 0,1,2,3,4,5 replica of n2
    readonly 100: 0,3 x, [x x], [x x]; 1,2,4,5 -MOVED 100 n3
    readonly 8000: 0,1,3,4 -MOVED 8000 n2; 2,5 nil, [nil x], [nil x]
    readonly 16000: 0,1,3,4 -MOVED 16000 n2; 2,5 x, [x x], [x x]
    replies: OK OK OK OK OK NOKEY OK OK
    state: 0,1,2,3,4,5 ok
- version: valkey-9.1
  schedule: moved-while-link-is-down | 1,1,2 migration_barrier=10 replica_validity_factor=0 sync_delay=15 | write 16000 2 20; kill 2 + replicate 5 0; kill 0
  outcome:
    epochs: 1,3,4,5,6 n1<n6<n5
    get 100: 1,3,4,6 -MOVED 100 n5; 5 nil
    get 8000: 1 x; 3,4,5,6 -MOVED 8000 n1
    get 16000: 1,3,4,5 -MOVED 16000 n6; 6 x
    keys 100: 3 2
    keys 8000: 1,4 2
    keys 16000: 6 2
    link: 3 down; 4 up
    n0: 1,3,4,5,6 primary fail
    n1: 1,3,4,5,6 primary 5461-10922
    n2: 1,3,4,5,6 primary fail
    n3: 1,3,4,5,6 replica of n5
    n4: 1,3,4,5,6 replica of n1
    n5: 1,3,4,5,6 primary 0-5460
    n6: 1,3,4,5,6 primary 10923-16383
    readonly 100: 1,4,6 -MOVED 100 n5; 3 x, [x x], [x x]; 5 nil, [nil nil], [nil nil]
    readonly 8000: 1,4 x, [x x], [x x]; 3,5,6 -MOVED 8000 n1
    readonly 16000: 1,3,4,5 -MOVED 16000 n6; 6 x, [x x], [x x]
    state: 1,3,4,5,6 ok
- version: valkey-9.1
  schedule: minority-write | 1,1,1 | partition 0 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5 n1<n2<n3
    get 100: 0,1,2,4,5 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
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
  schedule: minority-write | 1,1,1 | partition 0 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5 n1<n2<n3
    get 100: 0,1,2,4,5 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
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
- version: redis-8.8
  schedule: minority-write | 1,1,1 | partition 0 + insert; heal
  outcome:
    acknowledged 110: "0"
    acknowledged 8010: "1"
    acknowledged 16010: "2"
    epochs: 0,1,2,3,4,5 n1<n2<n3
    get 100: 0,1,2,4,5 -MOVED 100 n3; 3 x
    get 8000: 0,2,3,4,5 -MOVED 8000 n1; 1 x
    get 16000: 0,1,3,4,5 -MOVED 16000 n2; 2 x
    keys 100: 0,3 2
    keys 8000: 1,4 2
    keys 8010: 1,4 1
    keys 16000: 2,5 2
    keys 16010: 2,5 1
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
