/**
 * Tests when handlers run under each external engine, using one host with two names. A handler must not run for hosts
 * that did not notify it, or for equivalent settings. It must run after a failed step is fixed, and when `when = false`
 * removes an object.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";

interface CircuitParameters {
  /** Settings of the steps `a` and `good`. */
  readonly a: string;
  readonly good: string;
  /** The `when` condition of step `a`. */
  readonly when: boolean;
  /** The command of the last step. */
  readonly command: string;
}

const circuit = (login: string, { a, good, when, command }: CircuitParameters): string => `circuit "c" {
${login}
  step "a" {
    when = ${when}
    file {
      ${a}
      on_remove = "delete"
    }
    notify = [handler.a]
  }
  step "good" {
    file {
      ${good}
    }
    notify = [handler.good]
  }
  step "once" {
    run_once = true
    file {
      path    = "/srv/notified/once"
      content = "x"
    }
    notify = [handler.once]
  }
  step "bad" {
    command {
      run = "${command}"
    }
  }
${["a", "good", "once"]
  .map(
    (name) => `  handler "${name}" {
    command {
      run = "echo ${name} \${host.name} >>/srv/notified.ran"
    }
  }
`,
  )
  .join("")}}
`;

const path = (name: string): string => `path = "/srv/notified/${name}-\${host.name}"`;
const first: CircuitParameters = {
  a: `${path("a")}\n      content = "x"\n      owner = "root"\n      mode = "0644"`,
  good: `${path("good")}\n      content = "x"`,
  when: true,
  command: "true",
};
const equivalentSettings: CircuitParameters = {
  ...first,
  a: `${path("a").replace("notified/", "notified//")}\n      content_base64 = "eA=="\n      owner = "0"\n      mode = "644"`,
  good: `${path("good")}\n      secret_content = "x"\n      follow = false`,
};
const edited: CircuitParameters = {
  ...equivalentSettings,
  good: `${path("good")}\n      content = "y"`,
  command: "false",
};

for (const { name, version, program } of findEngines()) {
  describeLab(`handlers under ${name} ${version}`, () => {
    const lab = labHosts(1);

    test("run once, and only on the hosts that notified them", async () => {
      const [host] = lab.hosts;
      const one = `{ address = "${host.address}", host_key = "${host.hostKey}" }`;
      const login = `  hosts = { h1 = ${one}, h2 = ${one} }
  ssh {
    user             = "root"
    private_key_file = "${lab.lab.keyFile}"
    agent            = false
  }`;
      const directory = mkdtempSync(join(tmpdir(), "conn3x-notified-"));
      const run = async (...args: readonly string[]) => conn3x(directory, ...args, `-engine=${program}`);
      const ran = async (wishes: CircuitParameters, status = 0): Promise<readonly string[]> => {
        writeFileSync(join(directory, "main.circuit.hcl"), circuit(login, wishes));
        await host.must("rm -f /srv/notified.ran; : >/srv/notified.ran");
        const applied = await run("apply", "-auto-approve");
        expect(applied.status, applied.output).toBe(status);
        return (await host.must("sort /srv/notified.ran")).split("\n").filter((line) => line !== "");
      };
      await host.must("rm -rf /srv/notified; mkdir /srv/notified");
      try {
        expect(await ran(first)).toEqual(["a h1", "a h2", "good h1", "good h2", "once h1"]);
        expect(await ran(equivalentSettings)).toEqual([]);
        // The handlers wait until the failed step succeeds.
        expect(await ran(edited, 1)).toEqual([]);
        expect(await host.must("cat /srv/notified/good-h1 /srv/notified/good-h2")).toBe("yy");
        expect(await ran({ ...edited, command: "true", when: false })).toEqual([
          "a h1",
          "a h2",
          "good h1",
          "good h2",
        ]);
        expect(await host.must("ls /srv/notified")).toBe("good-h1\ngood-h2\nonce\n");
        expect(await run("plan", "-detailed-exitcode")).toMatchObject({ status: 0 });
      } finally {
        rmSync(directory, { recursive: true, force: true });
      }
    });
  });
}
