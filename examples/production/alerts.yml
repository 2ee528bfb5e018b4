groups:
  - name: hosts
    rules:
      - alert: HostDown
        expr: up == 0
        for: 5m
