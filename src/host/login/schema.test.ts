import { expect, test } from "vitest";
import { sshBlock } from "./schema.ts";

const check = sshBlock.attributes.host_key_algorithms!.check as (list: string) => string | undefined;

test.each(["ssh-ed25519", "+ssh-rsa", "-ssh-rsa*", "^rsa-sha2-512,sk-ssh-ed25519@openssh.com"])(
  "accepts the algorithm list %j",
  (list) => expect(check(list)).toBeUndefined(),
);

test.each(["", "+", "-", "ssh-rsa,", "ssh-rsa, ssh-ed25519"])("rejects the algorithm list %j", (list) =>
  expect(check(list)).toContain("comma-separated"),
);
