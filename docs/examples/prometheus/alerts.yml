# Alert rules for a Redis or Valkey Cluster that redis_exporter monitors. They expect one job for each
# cluster, and one instance for each node. See docs/guides/alerts.md.
groups:
  - name: redis-cluster
    rules:
      - record: instance:redis_main_thread_cpu:rate
        expr: rate(redis_cpu_user_main_thread_seconds_total[1m]) + rate(redis_cpu_sys_main_thread_seconds_total[1m])

      - alert: RedisHotNode
        expr: |
          instance:redis_main_thread_cpu:rate > 0.8
          and on (instance) redis_instance_info{role="master"}
          and instance:redis_main_thread_cpu:rate > on (job) group_left
            1.5 * avg by (job) (instance:redis_main_thread_cpu:rate and on (instance) redis_instance_info{role="master"})
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} is near its CPU limit while other primaries are not. Look for a hot key or slot."

      - alert: RedisSlowCommand
        expr: changes(redis_slowlog_last_id[1m]) > 1
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} keeps running slow commands. Run SLOWLOG GET."

      - alert: RedisPrimaryLost
        expr: redis_up == 0 and on (instance) last_over_time(redis_instance_info{role="master"}[10m])
        for: 15s
        annotations:
          summary: "{{ $labels.instance }} was a primary and does not answer. Check that a replica has taken over."
