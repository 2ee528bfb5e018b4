/** Checks on a host that deleted settings stay unchanged and keep the step's revision (rule C14). */
import { expect, test } from "vitest";
import type { PlainObject } from "../../../src/values/plain-data.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createKindFixture } from "../kind-fixture.ts";

const account = { group: "staff", comment: "App", shell: "/bin/bash", password_hash: "$6$a$b", locked: true };

describeLab("deleted settings", () => {
  const { host, made, settled, object } = createKindFixture();

  test.for<[string, PlainObject, PlainObject, string]>([
    [
      "user",
      { name: "kept", ...account, expires: "2099-01-01" },
      { name: "kept" },
      "cat /etc/passwd /etc/shadow",
    ],
    ["group", { name: "crew", members: ["deploy"] }, { name: "crew" }, "cat /etc/group"],
    ["package", { names: ["sed", "tar"] }, { names: ["sed"] }, "dpkg --get-selections; apt-mark showauto"],
  ])("leave a %s unchanged", async ([kind, before, after, inspect]) => {
    const created = await made(kind, before);
    const snapshot = await host().must(inspect);
    const updated = await settled(kind, after, created);
    expect(await host().must(inspect)).toBe(snapshot);
    expect(object(updated).revision).toBe(object(created).revision);
  });

  test("a unit keeps its revision if it is already in a newly declared state", async () => {
    const unit = { name: "idle.target", content: "[Install]\nWantedBy=multi-user.target\n" };
    const created = await made("systemd_unit", unit);
    const updated = await settled("systemd_unit", { ...unit, enabled: false, running: false }, created);
    expect(object(updated).revision).toBe(object(created).revision);
  });
});
