/** Tests that a user who plants a file in their own directory does not receive its private content unnoticed. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { conn3xWithEnvironment } from "../conn3x.ts";
import { step } from "../diagnostics/diagnostic-cases.ts";
import { createKindFixture } from "../kind-fixture.ts";

describeLab("a planted file", () => {
  const { lab, host } = createKindFixture();
  const plant = (name: string) => `install -m 640 -o plain -g plain /dev/null /srv/p/${name}`;

  test("receives a secret only if the plan has named its owner", async () => {
    await host().must(`install -d -o plain /srv/p && ${plant("adopted")}`);
    // The command plants one file during the first apply, and another one during the second.
    const steps = [
      step("attack", "command", `run = "${plant("${var.pw}")}"`),
      ...["adopted", "first", "second", "replaced"].map((name) =>
        step(name, "file", `path = "/srv/p/${name}"; secret_content = "hush-\${var.pw}"`),
      ),
    ];
    const { directory } = createCircuitFixture(lab, steps.join(""), 'variable "pw" {}');
    const apply = async (pw: string) => {
      const result = await conn3xWithEnvironment(directory, ["apply", "-auto-approve"], {
        TF_VAR_pw: pw,
      });
      expect(result.status, result.output).toBe(0);
      await host().must("test $(find /srv/p -type f -user root -group root -perm 600 -size 1 | wc -l) = 3");
      await host().must("test $(stat -c %U:%G:%a /srv/p/adopted) = plain:plain:640");
      // In the second apply, the planted file only returns to the owner in the plan.
      expect(result.output.includes(`/srv/p/${pw} belonged to plain:plain`)).toBe(pw === "first");
      return result.output.match(/\S+(?= already exists and belongs to the user plain)/g) ?? [];
    };
    expect(await apply("first")).toEqual(["/srv/p/adopted"]);
    await host().must(plant("replaced"));
    expect(await apply("second")).toEqual([]);
  });

  test("causes a warning if it belongs to root and the step does not name the group that can read it", async () => {
    await host().must("install -d -o plain /srv/g && cd /srv/g && touch a b c && chgrp plain a b c");
    await host().must("cd /srv/g && chmod 640 a b && chmod 600 c");
    const steps = Object.entries({ a: "", b: '; group = "plain"', c: "" }).map(([name, group]) =>
      step(name, "file", `path = "/srv/g/${name}"; secret_content = "hush"${group}`),
    );
    const { directory } = createCircuitFixture(lab, steps.join(""));
    const { output } = await conn3xWithEnvironment(directory, ["plan"], {});
    expect(output.match(/\S+(?= already exists and belongs to the group plain)/g)).toEqual(["/srv/g/a"]);
  });

  test("gets mode 0600 again if its named owner has changed the content and the mode", async () => {
    await host().must("install -d -o plain /srv/q");
    const { directory } = createCircuitFixture(
      lab,
      step("a", "file", 'path = "/srv/q/a"; secret_content = "hush"; owner = "plain"'),
    );
    await conn3xWithEnvironment(directory, ["apply", "-auto-approve"], {});
    await host().must("chmod 644 /srv/q/a && echo >>/srv/q/a");
    await conn3xWithEnvironment(directory, ["apply", "-auto-approve"], {});
    await host().must("test $(stat -c %U:%a /srv/q/a) = plain:600");
  });

  test("causes a warning if a step with a private mode would keep its owner or group", async () => {
    const files = {
      source: 'source = "local/key"; mode = "0600"',
      content: 'content = "hush"; mode = "u=rw,g=r,o="',
      group: 'source = "local/key"; mode = "0640"; owner = "root"',
      public: 'source = "local/key"; mode = "0644"',
      named: 'source = "local/key"; mode = "0600"; owner = "plain"',
    };
    const trees = {
      tree: 'file_mode = "0600"',
      tree_group: 'file_mode = "0640"; owner = "root"',
      tree_public: 'file_mode = "0644"',
      tree_named: 'file_mode = "0600"; owner = "plain"',
    };
    const entries = [
      ...Object.entries(files).map(([name, settings]) => [name, "file", `${name}/key`, settings] as const),
      ...Object.entries(trees).map(
        ([name, mode]) => [name, "tree", name, `source = "local"; ${mode}`] as const,
      ),
    ];
    for (const [name] of entries)
      await host().must(`install -d -o plain /srv/p/${name} && ${plant(`${name}/key`)}`);
    const { directory, run } = createCircuitFixture(
      lab,
      entries
        .map(([name, kind, path, rest]) => step(name, kind, `path = "/srv/p/${path}"; ${rest}`))
        .join(""),
    );
    const apply = async (content: string, command = "apply -auto-approve") => {
      mkdirSync(join(directory, "local"), { recursive: true });
      writeFileSync(join(directory, "local/key"), content);
      const warnings = (await run(command)).matchAll(/(\w+)\/key already exists and belongs to the (\w+)/g);
      return Object.fromEntries([...warnings].map(([, name, reader]) => [name, reader]));
    };
    expect(await apply("first")).toEqual({
      source: "user",
      content: "user",
      group: "group",
      tree: "user",
      tree_group: "group",
    });
    expect(await apply("second", "plan")).toEqual({});
    await host().must(`${plant("source/key")} && ${plant("tree/key")}`);
    expect(await apply("first", "plan")).toEqual({ source: "user", tree: "user" });
  });
});
