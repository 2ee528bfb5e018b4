plugin: amazon.aws.aws_ec2
regions: [us-east-1]
filters:
  instance-state-name: running
hostnames: ["tag:Name"]
compose:
  ansible_host: private_ip_address
keyed_groups:
  - key: ec2_tags.Role
    prefix: role
