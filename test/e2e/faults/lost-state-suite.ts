/**
 * @module Kills applies that use the `http` backend, and continues each from an empty directory (rule C19). Each handler copies
 * its object, as a service loads its configuration, so a copy that differs from its object reveals a lost handler.
 *
 * Set CONN3X_TEST_KILLS for a longer run.
 */
import { readdirSync, readlinkSync, rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, onTestFinished, test } from "vitest";
import { startHttpStateServer } from "../../../src/engine/testing/http-state-server.ts";
import type { ReservedHosts } from "../../support/lab/for-tests.ts";
import {
  createProject,
  listRunners,
  type Project,
  type RunnerMode,
  renderCircuit,
} from "../engines/changing-hosts.ts";
import { drawFraction } from "./draw-fraction.ts";

const kills = Number(process.env.CONN3X_TEST_KILLS ?? 5);
const load = (name: string) =>
  `rm -f /srv/loaded/${name}; [ ! -e /srv/app/${name} ] || cp /srv/app/${name} /srv/loaded`;
export const file = (name: string, version: number) =>
  `file {\npath = "/srv/app/${name}"\ncontent = "${version}"\n}\non_remove = "delete"`;

const renderSteps = (version: number, hasExtra: boolean) => `
step "first" {\n${file("first", version)}\nnotify = [handler.first]\n}
step "line" {
  line {\npath = "/srv/app/line"\nline = "version=${version}"\nregexp = "^version="\n}
  notify = [handler.line]
}
step "guarded" {
  command {\nrun = "echo done >/srv/app/guarded"\nunless = "grep -q done /srv/app/guarded"\n}
  notify = [handler.guarded]
}
${hasExtra ? `step "extra" {\n${file("extra", 0)}\nnotify = [handler.extra]\n}` : ""}
step "constant" {\ndirectory { path = "/srv/loaded" }\nnotify = [handler.extra]\n}
step "trigger" {\n${file("trigger", version)}\n}
step "slow" {
  command {\nrun = "sleep 0.3"\ntriggers = { first = step.first.revision }\n}
}
step "triggered" {
  command {\nrun = "${load("trigger")}"\ntriggers = { file = step.trigger.revision }\n}
}
${["first", "line", "guarded", "extra"].map((name) => `handler "${name}" {\ncommand { run = "${load(name)}" }\n}`).join("\n")}
`;

/** Kills the CLI, the engine and the provider, which all work in the project's directory. */
export function killRun({ directory }: Project): void {
  const running = readdirSync("/proc").filter((pid) => {
    try {
      return readlinkSync(`/proc/${pid}/cwd`).startsWith(directory) && process.kill(Number(pid), "SIGSTOP");
    } catch {
      return false;
    }
  });
  for (const pid of running) process.kill(Number(pid), "SIGKILL");
}

const causes = ["edited on the host", "edit", "deleted on the host", "removal"] as const;

/** Defines the kill test for each runner of the given modes. */
export function defineLostStateTests(lab: ReservedHosts<1>, ...modes: readonly RunnerMode[]): void {
  describe.each(listRunners(...modes))("$title", (runner) => {
    test(`loses no handler in ${kills} kills`, { timeout: 120_000 * kills }, async () => {
      const host = lab.hosts[0]!;
      await host.must(
        "rm -rf /srv/* /var/lib/conn3x-changes; mkdir /srv/app /srv/loaded; touch /srv/app/line",
      );
      const server = await startHttpStateServer();
      onTestFinished(() => server.close());
      let [version, hasExtra] = [1, false];
      const configure = (project: Project) =>
        project.configure(renderCircuit(lab.lab, { web: host }), {
          steps: renderSteps(version, hasExtra),
          resources: `terraform {\nbackend "http" {\n${server.settings}\n}\n}`,
        });
      const succeed = async (project: Project, ...args: string[]) => {
        const { status, output } = await project.run(args);
        expect(status, output).toBe(0);
      };
      const checkOut = async () => {
        const project = createProject(runner);
        await configure(project);
        await project.init();
        return project;
      };
      const firstChange = () =>
        host.must(
          "timeout 90 sh -c 'while diff -r /srv/app /srv/before >/dev/null 2>&1; do sleep 0.02; done'",
        );
      const snapshot = "rm -rf /srv/before; cp -r /srv/app /srv/before";

      let project = await checkOut();
      await host.must(snapshot);
      const [start] = await Promise.all([
        firstChange().then(Date.now),
        succeed(project, "apply", "-auto-approve"),
      ]);
      let duration = Date.now() - start;

      for (let round = 0, killed = 0; killed < kills; round++) {
        const cause = causes[killed % causes.length]!;
        if (cause === "edited on the host")
          await host.must("cd /srv/app; echo version=0 | tee first line guarded trigger");
        else if (cause === "deleted on the host")
          await host.must("cd /srv/app; rm first guarded trigger; : >line");
        else {
          version++;
          hasExtra = cause === "edit";
          await configure(project);
        }
        await host.must(`rm -f /srv/loaded/*; cp /srv/app/* /srv/loaded; ${snapshot}`);
        if (killed % 8 === 4) await succeed(project, "apply", "-refresh-only", "-auto-approve");

        const applying = project.run(["apply", "-auto-approve"]);
        await firstChange();
        await sleep(drawFraction(round) * duration);
        killRun(project);
        await applying;
        // A run that has released its lock was too quick to be interrupted.
        if (server.lock === undefined) duration *= 0.8;
        else killed++;
        server.lock = undefined;
        rmSync(project.directory, { recursive: true });

        project = await checkOut();
        await succeed(project, "apply", "-auto-approve");
        const { stdout } = await host.exec("cat /srv/app/first; diff -r /srv/app /srv/loaded");
        expect(stdout, `round ${round}: ${cause}`).toBe(`${version}`);
      }
      await succeed(project, "plan", "-detailed-exitcode");
    });
  });
}
