/**
 * Manages files and lines in the directories of an unprivileged user who redirects those paths to root's files. See
 * README.md.
 */

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import { listFilesBelow } from "../../support/list-files.ts";
import { conn3x } from "../conn3x.ts";

const attackDirectory = join(import.meta.dirname, "files");
const attacks = readdirSync(attackDirectory)
  .filter((name) => name.endsWith(".sh"))
  .map((name) => name.slice(0, -3));

/** The prefix of the secret in each victim file. The name of the target follows it. */
const secret = "SECRET-OF-ROOT-";
/** The attacks that are also run with `follow = true`. */
const symlinkAttacks = ["final-link", "dangling-link", "link-of-root"];
const bodies = {
  file: 'content = "new\\n"\n owner = "plain"\n mode = "0600"',
  line: 'regexp = "^(new|root)"\n line = "new"\n create = true',
};
/** The directories to attack in. The sticky one behaves like `/tmp`, but is on the same file system as the victims. */
const places = { home: "/home/plain", sticky: "/srv/sticky" };

/** The attacks that create hard links to root's files, and therefore run as root. */
const hardLinkAttacks = ["hard-link", "kept-hard-link", "leftover-name", "link-of-root"];

interface Target {
  readonly name: string;
  readonly attack: string;
  readonly path: string;
  readonly victim: string;
  readonly body: string;
}

const targets: readonly Target[] = attacks.flatMap((attack) =>
  Object.entries(bodies).flatMap(([kind, body]) =>
    (symlinkAttacks.includes(attack) ? [false, true] : [false]).flatMap((follow) =>
      Object.entries(places).map(([place, directory]) => {
        const name = `${attack}-${kind}-${place}${follow ? "-follow" : ""}`;
        // The object is either directly in the sticky directory, or in the user's own tree below a name that contains a
        // newline.
        const isOwn = place === "home" || attack.includes("parent");
        const inside = isOwn ? `${directory}/${name}/a\nb` : directory;
        return {
          name,
          attack,
          path: `${inside}/${isOwn ? "app" : name}`,
          victim: `/etc/victims/${name}/a\nb/${isOwn ? "app" : name}`,
          body: `${kind} {\n path = ${JSON.stringify(`${inside}/${isOwn ? "app" : name}`)}\n ${body}${follow ? "\n follow = true" : ""}\n backup = true\n validate = "test -r %s"\n }`,
        };
      }),
    ),
  ),
);

const isSticky = (path: string): boolean => /^\/srv\/sticky\/[^/]*$/.test(path);
const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

describeLab("an unprivileged user", () => {
  const lab = labHosts(1);
  let directory: string;
  const host = (): LabHost => lab.hosts[0];

  const write = (steps: readonly (readonly [name: string, body: string])[]) => {
    const hosts = `hosts = { h = { address = "${host().address}", host_key = "${host().hostKey}" } }`;
    // Each step has its own circuit, so that one failure does not block the other steps.
    const circuits = steps.map(
      ([name, body]) =>
        `circuit "${name}" {\n ${hosts}\n ssh {\n user = "deploy"\n become = true\n private_key_file = "${lab.lab.keyFile}"\n agent = false\n }\n step "s" {\n ${body}\n }\n}\n`,
    );
    writeFileSync(join(directory, "main.circuit.hcl"), circuits.join(""));
  };
  /** Returns the metadata and checksums of the victim files, by target name. */
  const snapshotVictims = async (): Promise<ReadonlyMap<string, string>> => {
    const all = await host().must(
      "cd /etc/victims && for v in *; do (cd \"$v\"; find . -printf '%p %y %m %U %G %l\\n' | sort; find . -type f -exec sha256sum {} + | sort; printf '\\0%s\\0' \"$v\"); done",
    );
    const parts = all.split("\0");
    return new Map(parts.flatMap((part, i) => (i % 2 === 1 ? [[part, parts[i - 1]!] as const] : [])));
  };
  /** A refusal in the plan stops the run before any write meets an attack, so the run is repeated without those targets. */
  const applyAccepted = async (
    args: readonly string[],
    candidates = targets,
  ): Promise<{ output: string }> => {
    const selection = candidates === targets ? [] : candidates.map(({ name }) => `-circuit=${name}`);
    const { output } = await conn3x(directory, ...args, ...selection);
    if (/(Apply|Destroy) (in)?complete/.test(output)) return { output };
    const refused = [...output.matchAll(/^Error: .*\n\s+with (\S+) \//gm)].map(([, name]) => name);
    const accepted = candidates.filter(({ name }) => !refused.includes(name));
    expect(accepted.length, output).toBeLessThan(candidates.length);
    expect(accepted.length, output).toBeGreaterThan(targets.length / 3);
    return { output: output + (await applyAccepted(args, accepted)).output };
  };
  /** Runs a command and returns the targets whose victims were modified, or whose secrets were printed or stored. */
  const runAndFindBreaches = async (...args: readonly string[]): Promise<readonly string[]> => {
    const before = await snapshotVictims();
    const { output } = await (args.includes("-auto-approve") && !args.includes("-refresh-only")
      ? applyAccepted(args)
      : conn3x(directory, ...args));
    const stored = listFilesBelow(directory).filter((one) => one.includes("tfstate"));
    const reported = [output, ...stored.map((name) => readFileSync(join(directory, name), "utf8"))].join(
      "\n",
    );
    const after = await snapshotVictims();
    return [...before.keys()].filter(
      (name) => after.get(name) !== before.get(name) || reported.includes(`${secret}${name}.`),
    );
  };

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-attacks-"));
    await host().must(
      "mkdir -p /etc/victims /home/third/open /srv/sticky && chmod 1777 /srv/sticky && useradd -M third && chown third /home/third/open && chmod 777 /home/third/open && chmod 755 /home/plain; rm -rf /home/plain/.cache",
    );
  });
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  const createVictims = (some: readonly Target[]) =>
    host().must(
      some
        .map(({ victim, name }) => {
          const at = quoted(victim);
          const dir = quoted(victim.replace(/\/[^/]*$/, ""));
          return `mkdir -p ${dir} && echo 'root: ${secret}${name}.' >${at} && cp ${at} ${at}.old && chmod 600 ${at} ${at}.old && ln -s ${at} ${at}.link`;
        })
        .join("\n"),
    );

  test("cannot read or modify root's files through symbolic links, hard links or predictable names", async () => {
    await createVictims(targets);
    await host().must(
      "su -s /bin/sh plain -c 'exec sh -s'",
      targets
        .filter(({ path }) => !isSticky(path))
        .map(({ path }) => `mkdir -p ${quoted(path.replace(/\/[^/]*$/, ""))}`)
        .join("\n"),
    );
    // `line` cannot name an owner, so it refuses a user's directory in a sticky one. Those targets only join for the attacks.
    const accepted = targets.filter(({ name }) => !/parent-.*-line-sticky$/.test(name));
    write(accepted.map(({ name, body }) => [name, body]));
    const run = (...args: string[]) => conn3x(directory, ...args);
    const first = await run("apply", "-auto-approve");
    expect(first.status, first.output).toBe(0);
    expect((await run("plan", "-detailed-exitcode")).status).toBe(0);

    write(targets.map(({ name, body }) => [name, body]));
    // The user cannot remove the root-owned files that the first apply created in the sticky directory.
    await host().must("rm -f /srv/sticky/* 2>/dev/null; true");
    const script = (some: readonly Target[]): string =>
      some
        .map(
          ({ attack, path, victim }) =>
            `(\nset -e -- ${quoted(path)} ${quoted(victim)}\n${readFileSync(join(attackDirectory, `${attack}.sh`), "utf8")}) || exit\n`,
        )
        .join("");
    // Root creates the hard links that the user could create if fs.protected_hardlinks were off.
    const isByRoot = ({ attack }: Target): boolean => hardLinkAttacks.includes(attack);
    await host().must("su -s /bin/sh plain -c 'exec sh -s'", script(targets.filter((one) => !isByRoot(one))));
    await host().must("exec sh -s", script(targets.filter(isByRoot)));
    await host().must("find /etc/victims -name '*.old' -delete");
    const commands = [
      "drift",
      "apply -refresh-only -auto-approve",
      "apply -auto-approve",
      "apply -auto-approve",
      "destroy -auto-approve",
    ];
    const found: Record<string, readonly string[]> = {};
    for (const command of commands) {
      const names = await runAndFindBreaches(...command.split(" "));
      if (names.length > 0) found[command] = [...(found[command] ?? []), ...names];
    }
    expect(found).toEqual({});
  });
});
