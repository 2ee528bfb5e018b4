"""Simulates EC2 with moto, and lists existing machines as instances with the tag Role=web.

Usage: python3 simulate_ec2.py PORT NAME=ADDRESS...
"""

import logging
import signal
import sys

import boto3
from moto.server import ThreadedMotoServer

logging.getLogger("werkzeug").setLevel(logging.ERROR)
server = ThreadedMotoServer("127.0.0.1", int(sys.argv[1]), verbose=False)
server.start()
endpoint = "http://%s:%d" % server.get_host_and_port()

ec2 = boto3.client("ec2", "us-east-1", endpoint_url=endpoint, aws_access_key_id="test", aws_secret_access_key="test")
for argument in sys.argv[2:]:
    name, address = argument.split("=")
    tags = [{"Key": "Name", "Value": name}, {"Key": "Role", "Value": "web"}]
    ec2.run_instances(
        ImageId="ami-12c6146b",
        InstanceType="t3.micro",
        MinCount=1,
        MaxCount=1,
        PrivateIpAddress=address,
        TagSpecifications=[{"ResourceType": "instance", "Tags": tags}],
    )

print(endpoint, flush=True)
signal.pause()
