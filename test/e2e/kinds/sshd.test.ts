/** Tests that the `sshd` kind agrees with the host's sshd about which settings are valid and in effect. */
import { beforeAll, beforeEach, expect, test } from "vitest";
import type { PlainObject } from "../../../src/values/plain-data.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createKindFixture } from "../kind-fixture.ts";

describeLab("sshd", () => {
  const { host, apply, settled, driver, object, planProblems } = createKindFixture();
  const edit = (script: string) => host().must(`cd /etc/ssh; ${script}`);
  const append = (text: string) => `printf '${text}\\n' >>sshd_config`;
  const step = {
    name: "keys",
    settings: { PasswordAuthentication: "false", KbdInteractiveAuthentication: "no" },
  };

  beforeAll(() => edit("cp sshd_config stock"));
  beforeEach(async () => void (await edit("cp stock sshd_config; rm -f sshd_config.d/00-*")));

  const path = "/etc/ssh/sshd_config";
  const option = "MaxAuthTries 4";
  const matchBlock = append("Match User mail\\n  PermitTTY no");

  test.each<[string, PlainObject]>([
    ["line", { line: option }],
    ["block", { name: "a", content: option }],
  ])("a %s step does not append a global option to a Match block", async (kind, settings) => {
    await edit(matchBlock);
    expect(await planProblems(kind, { path, ...settings })).toMatchObject([
      { severity: "error", detail: expect.stringContaining("Use an sshd step") },
    ]);
  });

  test("a line step reports its option in a Match block, and can add it above the block", async () => {
    const readGlobalValue = () => edit("sshd -T | grep ^maxauthtries");
    await edit(matchBlock);
    await edit(append(option));
    expect(await readGlobalValue()).toBe("maxauthtries 6\n");
    const adopted = await apply("line", { path, line: option });
    expect((await driver("line").read(adopted)).diagnostics).toMatchObject([{ code: "line-misplaced" }]);

    await edit("sed -i '$d' sshd_config");
    await apply("line", { path, line: option, insert_before: "^Match" });
    expect(await readGlobalValue()).toBe("maxauthtries 4\n");
  });

  test.each<[string, PlainObject]>([
    ["line", { line: option }],
    ["line", { line: option, insert_before: "^Match" }],
    ["block", { name: "a", marker: "# {mark}", content: option }],
    ["block", { name: "a", marker: "# {mark}", content: option, insert_before: "^Match" }],
  ])("a %s step with %j warns exactly while its option is in a Match block", async (kind, settings) => {
    await edit(`${matchBlock}; ${append(`# BEGIN\\n${option}\\n# END`)}`);
    const adopted = await apply(kind, { path, ...settings });
    expect(await edit("sshd -T -C user=plain | grep ^maxauthtries")).toBe("maxauthtries 6\n");
    expect((await driver(kind).read(adopted)).diagnostics).toMatchObject([{ code: "line-misplaced" }]);

    await edit("sed -i '/^# BEGIN$/i Match all' sshd_config");
    expect(await edit("sshd -T -C user=plain | grep ^maxauthtries")).toBe("maxauthtries 4\n");
    expect((await driver(kind).read(adopted)).diagnostics).toEqual([]);
  });

  test("a line step with insert_before does not rewrite the exception in a Match block", async () => {
    await edit(append("Match User plain\\nPasswordAuthentication yes"));
    const settings = { regexp: "^#?PasswordAuthentication", line: "PasswordAuthentication no" };
    expect(await planProblems("line", { path, ...settings, insert_before: "^Match" })).toMatchObject([
      { severity: "error", detail: expect.stringContaining("has a Match block") },
    ]);
  });

  test.each([
    [
      append("Match all\\nPasswordAuthentication yes"),
      /sshd_config:\d+ sets passwordauthentication in a Match/,
    ],
    [
      append("Match User *\\nPasswordAuthentication yes"),
      /sshd_config:\d+ sets passwordauthentication in a Match/,
    ],
    [append("Match Address 0.0.0.0/0\\nChallengeResponseAuthentication yes"), /sets challengeresponse/],
    [
      "echo PasswordAuthentication=yes >early; sed -i '1i Include early' sshd_config",
      /ssh\/early:1 sets passw/,
    ],
  ])("reports drift and names the overriding line after %s", async (script, message) => {
    const stored = await settled("sshd", step);
    await edit(script);
    expect(await edit("sshd -T -C user=plain,addr=10.1.1.1,host=a")).toMatch(
      /^(password|kbdinteractive)authentication yes/im,
    );
    expect(Object.values(object(await driver("sshd").read(stored)).settings!)).toContain("yes");
    expect(await planProblems("sshd", step)).toMatchObject([
      { code: "sshd-setting-ineffective", detail: expect.stringMatching(message) },
    ]);
  });

  test.each([
    ["AllowUsers", "deploy", "plain"],
    ["AllowGroups", "deploy", "plain"],
    ["Port", "22", "2222"],
  ])("names another line whose %s accumulates with the step's", async (keyword, own, other) => {
    await edit(`printf '${keyword} %s\\n' ${own} ${other} >sshd_config.d/00-other.conf`);
    const restricted = { name: "a", settings: { [keyword]: own } };
    const warning = [{ severity: "warning", detail: expect.stringContaining("00-other.conf:2 ") }];
    expect(await planProblems("sshd", restricted)).toMatchObject(warning);
    const stored = await apply("sshd", restricted);
    expect(await edit("sshd -T | tr A-Z a-z")).toContain(`${keyword.toLowerCase()} ${other}\n`);
    expect((await driver("sshd").read(stored)).diagnostics).toMatchObject(warning);
  });

  test("accepts a line that accumulates without granting more access", async () => {
    await edit(append("AllowUsers deploy@10.* plain # staff\\nDenyUsers mail\\nAcceptEnv A"));
    const settings = { AllowUsers: "deploy pl*", DenyUsers: "news", AcceptEnv: "B" };
    expect(await planProblems("sshd", { name: "a", settings })).toEqual([]);
  });

  test("accepts exceptions for particular connections, and equal values", async () => {
    await edit(
      append(
        "Match User mail\\nPasswordAuthentication yes\\nMatch Address *,!10.0.0.0/8\\nPasswordAuthentication yes\\nMatch all\\nPasswordAuthentication NO",
      ),
    );
    await settled("sshd", step);
  });

  test.each<[PlainObject, string]>([
    [{ AuthorizedKeysCommand: "/bin/true" }, "without AuthorizedKeysCommandUser"],
    [{ SetEnv: "A=1\nB=2" }, "several values for setenv"],
  ])("rejects %j in the plan", async (settings, message) => {
    expect(await planProblems("sshd", { name: "a", settings })).toMatchObject([
      { severity: "error", detail: expect.stringContaining(message) },
    ]);
  });

  test("rejects a second definition of a subsystem only if the host's sshd does", async () => {
    const { status } = await host().exec("sshd -t -o 'Subsystem sftp internal-sftp'");
    const error = { severity: "error", detail: expect.stringContaining("Subsystem 'sftp' already defined") };
    const problems = await planProblems("sshd", { name: "a", settings: { Subsystem: "sftp internal-sftp" } });
    expect(problems).toMatchObject(status === 0 ? [] : [error]);
  });

  test("reports a host without sshd", async ({ onTestFinished }) => {
    // sshd executes itself for each connection, so the session must be open before the program is moved.
    await planProblems("sshd", step);
    onTestFinished(async () => void (await edit("mv /usr/sbin/sshd.moved /usr/sbin/sshd")));
    await edit("mv /usr/sbin/sshd /usr/sbin/sshd.moved");
    expect(await planProblems("sshd", step)).toMatchObject([{ code: "sshd-not-installed" }]);
  });
});
