/** Tests that a plan announces the privileges and groups that an apply changes on the side, and nothing else. */
import { expect, test } from "vitest";
import type { PlainObject } from "../../../src/values/plain-data.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createKindFixture } from "../kind-fixture.ts";

describeLab("side effects", () => {
  const { host, made } = createKindFixture();

  test.for<[string, string, PlainObject, readonly string[], string]>([
    ["/srv/tool", "4755", { group: "staff" }, [], "4755 cap_net_raw=ep"],
    ["/home/plain/tool", "0755", { group: "staff" }, ["capabilities"], "755"],
    ["/srv/tool", "6755", { mode: "0755" }, ["setuid", "setgid"], "755 cap_net_raw=ep"],
    ["/srv/tool", "6755", { mode: "o-x", owner: "root" }, [], "6754 cap_net_raw=ep"],
  ])("of permissions on %s with mode %s: %j", async ([path, mode, settings, lost, after]) => {
    const owner = path.startsWith("/home") ? "plain" : "root";
    await host().must(`install -o ${owner} -m ${mode} /bin/true ${path} && setcap cap_net_raw=ep ${path}`);
    const { decision } = await made("permissions", { path, ...settings });
    expect(decision.besides ?? []).toEqual(lost.map((name) => expect.stringContaining(name)));
    expect(await host().must(`echo $(stat -c %a ${path}) $(getcap ${path} | cut -d' ' -f2)`)).toBe(
      `${after}\n`,
    );
  });

  test("of a new primary group include the files in the home directory", async () => {
    await host().must("groupadd -g 4100 old && useradd -m -g old mover");
    const { decision } = await made("user", { name: "mover", group: "staff" });
    expect(decision.besides).toEqual([expect.stringMatching(/files in the home directory .* 4100/)]);
    expect(await host().must("stat -c %G /home/mover/.profile")).toBe("staff\n");
  });

  test("of rewriting a setuid file in a user's directory include that bit", async () => {
    await host().must("install -m 4755 -o plain /bin/true /home/plain/tool");
    const { decision } = await made("file", { path: "/home/plain/tool", content: "new" });
    expect(decision.besides).toEqual([expect.stringContaining("setuid")]);
    expect(await host().must("stat -c %a /home/plain/tool")).toBe("755\n");
  });
});
