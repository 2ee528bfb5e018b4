import json
import unittest

import resource_pb2 as pb
from kind import Kind, found_in


def scripts(line, **want):
    request = pb.OperateRequest(want=pb.Value(json=json.dumps(want)), found=found_in(line))
    return [operation.run.script for operation in Kind().Operate(request, None).operations]


class KindTest(unittest.TestCase):
    def test_creates_a_missing_pipe(self):
        self.assertEqual(scripts("absent", path="/run/a b", mode="0600"), ["mkfifo -m 0600 -- '/run/a b'"])

    def test_ignores_a_leading_zero_in_the_mode(self):
        self.assertEqual(scripts("660 fifo", path="/run/a", mode="0660"), [])

    def test_reports_an_inaccessible_path_as_unreadable(self):
        self.assertEqual(found_in("denied").WhichOneof("state"), "unreadable")
