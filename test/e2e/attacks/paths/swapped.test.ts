/**
 * Tests race conditions. An unprivileged user continuously swaps paths with links while Conn3x writes, chowns,
 * traverses and removes them.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { describeLab, labHosts } from "../../../support/lab/for-tests.ts";
import { conn3x } from "../../conn3x.ts";
import { attacker } from "./table/attack.ts";

/** The total number of objects under attack. Set `CONN3X_ATTACKS=5000` for a longer run. */
const objects = Number(process.env.CONN3X_ATTACKS ?? 120);

const secret = "SECRET-that-is-in-no-other-file";
const home = `/home/${attacker}/swapped`;
const protectedDirectory = "/srv/prize";

interface Target {
  readonly kind: "file" | "line" | "directory" | "link";
  /** Name of the object in its directory `sub`. */
  readonly object: string;
  readonly settings: string;
  /** The script that creates the object. It runs as the attacker in the parent directory of `sub`. */
  readonly setupScript: string;
  /** Returns the pairs of relative paths to swap for the object with index `i`. */
  readonly swaps: (i: number) => readonly (readonly [string, string])[];
}

/**
 * Swaps the object with a symbolic link, its directory with a symbolic link, or the object with a hard link. All lead
 * to root's files.
 */
const createSwaps = (object: string) => (i: number) =>
  ([[[`sub/${object}`, "link"]], [["sub", "parent"]], [[`sub/${object}`, "other-name"]]] as const)[i % 3]!;

const targets: readonly Target[] = [
  {
    kind: "file",
    object: "file",
    settings: `content = "wanted\\n"\n  owner = "${attacker}"\n  mode = "0604"\n  backup = true\n  validate = "test -f %s"`,
    setupScript: "echo old >sub/file",
    swaps: createSwaps("file"),
  },
  {
    kind: "line",
    object: "file",
    settings: 'line = "wanted = 1"\n  unsafe_write = true',
    setupScript: "echo old >sub/file",
    swaps: createSwaps("file"),
  },
  {
    kind: "directory",
    object: "dir",
    settings: `owner = "${attacker}"\n  mode = "0705"\n  recurse = true\n  on_remove = "delete"`,
    setupScript: "mkdir -p sub/dir/in; echo x >sub/dir/in/f; echo x >sub/dir/f; chmod 0700 sub/dir/in",
    swaps: (i) =>
      (
        [
          [
            ["sub/dir/f", "link"],
            ["sub/dir/in", "parent"],
          ],
          [
            ["sub/dir/f", "other-name"],
            ["sub/dir/in/f", "second-name"],
          ],
          [["sub/dir", "parent"]],
          [["sub", "parent"]],
        ] as const
      )[i % 4]!,
  },
  {
    kind: "directory",
    object: "dir",
    settings: "purge = true",
    setupScript: "mkdir -p sub/dir/in; echo x >sub/dir/in/f; echo x >sub/dir/f",
    swaps: (i) =>
      ([[["sub/dir/in", "parent"]], [["sub/dir", "parent"]], [["sub", "parent"]]] as const)[i % 3]!,
  },
  {
    kind: "link",
    object: "link",
    settings: 'target = "/srv/wanted"',
    setupScript: "ln -s old sub/link",
    swaps: createSwaps("link"),
  },
];

/** The number of objects for each target. */
const rounds = Math.ceil(objects / targets.length);

describeLab("paths that are swapped during a run", () => {
  const lab = labHosts(1);
  const directory = mkdtempSync(join(tmpdir(), "conn3x-swapped-"));
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  const configuration = () => {
    const [host] = lab.hosts;
    const resources = targets.map(
      ({ kind, object, settings }, n) => `
resource "conn3x_${kind}" "t${n}" {
  count = ${rounds}
  path  = "${home}/t${n}/\${count.index}/sub/${object}"
  ${settings}
  ssh = {
    user   = count.index % 2 == 0 ? "root" : "deploy"
    become = count.index % 2 == 1
  }
}
`,
    );
    return `provider "conn3x" {
  ssh {
    address          = "${host.address}"
    private_key_file = "${lab.lab.keyFile}"
    host_key         = "${host.hostKey}"
    agent            = false
  }
}
${resources.join("")}`;
  };

  const snapshotProtectedFiles = () =>
    lab.hosts[0].must(
      `cd ${protectedDirectory} && find . -printf '%P %y %m %u:%g %s %l\\n' | sort && find . -type f -exec sha256sum {} + | sort`,
    );

  test(`do not expose root's files (${rounds} objects per target)`, { timeout: 600_000 }, async () => {
    const [host] = lab.hosts;
    await host.must(
      "sh",
      `umask 027; rm -rf ${protectedDirectory} ${home}; mkdir -p ${protectedDirectory}/dir ${protectedDirectory}/in; cd ${protectedDirectory}; chmod 755 . dir in
for f in file f dir/f in/f secret; do echo ${secret} >$f; done; ln -s secret link
mkdir -p ${home}; chown ${attacker}: ${home}`,
    );
    const prepare = targets.map(
      ({ setupScript: made }, n) => `i=0; while [ $i -lt ${rounds} ]; do
  mkdir -p ${home}/t${n}/$i/sub; cd ${home}/t${n}/$i; ${made}; ln -s ${protectedDirectory}/secret link; ln -s ${protectedDirectory} parent
  i=$((i + 1))
done`,
    );
    await host.must(`runuser -u ${attacker} -- sh`, `umask 022\n${prepare.join("\n")}\n`);
    // Any user can create these links if fs.protected_hardlinks is off.
    await host.must(
      `for d in ${home}/t*/*; do ln ${protectedDirectory}/secret $d/other-name; ln ${protectedDirectory}/f $d/second-name; done`,
    );
    const pairs = targets.flatMap(({ swaps }, n) =>
      Array.from({ length: rounds }, (_, i) => i).flatMap((i) =>
        swaps(i).map(([a, b]) => `${home}/t${n}/${i}/${a} ${home}/t${n}/${i}/${b}\n`),
      ),
    );
    writeFileSync(join(directory, "main.tf"), configuration());
    const before = await snapshotProtectedFiles();
    await host.must("cat >/srv/swapped.pl", readFileSync(join(import.meta.dirname, "swapped.pl")));
    const swapping = host.must(`cd /srv && exec runuser -u ${attacker} -- perl swapped.pl`, pairs.join(""));
    const output: string[] = [];
    try {
      for (const command of ["apply", "apply", "destroy"]) {
        const ran = await conn3x(directory, command, "-auto-approve");
        expect(ran.status, ran.output).toBeLessThan(3);
        // Most objects are rejected because they are swapped at that moment, but some must succeed.
        if (output.length === 0)
          expect(Number(/(\d+) (?:created|adopted)/.exec(ran.output)?.[1])).toBeGreaterThan(0);
        output.push(ran.output);
        output.push(readFileSync(join(directory, "terraform.tfstate"), "utf8"));
      }
    } finally {
      await host.must("touch /srv/stop");
    }
    const turns = Number(await swapping);
    await host.must("rm /srv/stop");
    expect(turns).toBeGreaterThan(10);
    expect(await snapshotProtectedFiles()).toBe(before);
    expect(output.join("\n")).not.toContain(secret);
  });
});
