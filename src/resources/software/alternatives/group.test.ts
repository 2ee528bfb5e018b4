import { expect, test } from "vitest";
import { parseGroup } from "./group.ts";

test("parses a synthetic Red Hat administrative file with a family, a service and a missing follower", () => {
  const head = ["manual", "/usr/sbin/sendmail", "mta-mailq", "/usr/bin/mailq", ""];
  const candidates = ["/opt/postfix", "@mail@60 postfix", "/opt/mailq", "/opt/esmtp", "-30", ""];
  expect(parseGroup([...head, ...candidates])).toEqual({
    isManual: true,
    link: "/usr/sbin/sendmail",
    followerNames: new Map([["/usr/bin/mailq", "mta-mailq"]]),
    candidates: new Map([
      ["/opt/postfix", { priority: 60, followers: { "/usr/bin/mailq": "/opt/mailq" } }],
      ["/opt/esmtp", { priority: -30, followers: {} }],
    ]),
  });
});
