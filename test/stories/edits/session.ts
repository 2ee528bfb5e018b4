/** @module Applies edits to a host that starts clean, and collects the findings and a transcript. */
import { isDeepStrictEqual } from "node:util";
import type { LabHost } from "../../support/lab/host.ts";
import type { Stage } from "../stage.ts";
import { type Configuration, expand, type Instance, vendorService } from "./configuration.ts";
import type { Engine } from "./engines.ts";
import { describeObjects, describeService } from "./fresh-host.ts";
import type { Apply, Round } from "./generate.ts";
import { type Finding, isRefused, judgeHost, judgeService, verdicts } from "./judge.ts";
import { renderMovedBlocks } from "./moved-blocks.ts";
import { renderFiles, renderLogin, renderMesh } from "./render.ts";
import { faultScripts, readServices, servicesTheme } from "./services.ts";
import { openWorkspace } from "./workspace.ts";

export interface Session {
  /** Runs the applies of a round, and returns the findings, starting with the worst. */
  play(round: Round): Promise<readonly Finding[]>;
  /** Returns the number of planned changes that the applies so far have reported as "not needed". */
  countUnneeded(): number;
  /** Returns the differences between the configurations, the output of the commands and the findings so far. */
  transcript(): string;
}

/**
 * Restores the host, and deletes the configuration and the state from the working directory.
 * @param peer the host that exchanges keys with that of the stage
 */
export async function startSession(stage: Stage, peer: LabHost, engine: Engine): Promise<Session> {
  const { host, keyFile } = stage;
  let unneeded = 0;
  const history: Configuration[] = [];
  await stage.enter(servicesTheme);
  await peer.must("rm -f /run/edits-key-*");
  const workspace = openWorkspace(engine);

  function write(configuration: Configuration): void {
    history.push(configuration);
    const moved = engine.name === "plain" && renderMovedBlocks(history, ".", [host.name]);
    const meshLogin = renderLogin(stage, { host: peer, keyFile });
    workspace.write({
      ...renderFiles(configuration, engine.name, renderLogin(stage)),
      ...(configuration.keyVersion && { "mesh.circuit.hcl": renderMesh(configuration, meshLogin) }),
      ...(moved && { "moved.tf": moved }),
    });
  }

  async function apply({ description, configuration, fault }: Apply) {
    workspace.log(`\n=== ${description}${fault ? ` (fault: ${fault})` : ""}`);
    write(configuration);
    if (fault) await host.must(faultScripts[fault][0]);
    const result = await workspace.run(["apply", "-auto-approve"]);
    if (fault) await host.must(faultScripts[fault][1]);
    unneeded += Number(/(\d+)\s+not\s+needed\./.exec(result.output)?.[1] ?? 0);
    return result;
  }

  /** Writes the files that an edit adopts, and has their services load them. Returns their steps. */
  async function plantFiles(before: Configuration, after: Configuration): Promise<readonly Instance[]> {
    const existing = expand(before).steps.filter((step) => step.isEnabled);
    const planted = expand(after).steps.filter((step) => {
      if (step.kind !== "file" || !step.isPresent || !step.isEnabled) return false;
      const isRunning = step.service === vendorService || describeService(before, step.service).isManaged;
      return isRunning && !existing.some(({ object }) => object === step.object);
    });
    for (const step of planted) {
      const [path] = Object.keys(describeObjects(step));
      const command = `echo ${step.file} ${step.version} >${path}; chmod ${step.mode} ${path}; systemctl reload ${step.service}`;
      workspace.log(`$ ${command}`);
      await host.must(`${command}; : >/run/edits/log`);
    }
    return planted;
  }

  async function inspect(
    configurations: readonly Configuration[],
    planted: readonly Instance[],
  ): Promise<Finding[]> {
    const services = await readServices(host);
    const findings = [
      ...judgeHost(await stage.snapshot(), history),
      ...services.flatMap((service) =>
        judgeService(service, configurations, { engine: engine.name, planted }),
      ),
    ];
    for (const { name, events } of services)
      if (events.length > 0) workspace.log(`${name} logged: ${events.join(", ")}`);
    const plan = await workspace.run(["plan", "-detailed-exitcode"]);
    if (plan.status !== 0)
      findings.push({ verdict: "non-empty next plan", detail: `exit status ${plan.status}` });
    // The user restarts the services that Conn3x was allowed to leave behind, so that the next edit is not blamed.
    const outdated = services.filter(({ name, isRunning, loaded }) =>
      isRunning
        ? !isDeepStrictEqual(loaded, describeService(history.at(-1)!, name).lines)
        : name === vendorService,
    );
    if (outdated.length > 0) {
      const command = `systemctl restart ${outdated.map(({ name }) => name).join(" ")}`;
      workspace.log(`$ ${command}`);
      await host.exec(`${command}; : >/run/edits/log`);
    }
    return findings;
  }

  async function play(round: Round): Promise<readonly Finding[]> {
    const before = history.at(-1) ?? { circuits: [], hasDependsOn: false };
    // A file that is planted for a failing apply would be left over if the next edit removed its step.
    const planted = round.length === 1 ? await plantFiles(before, round[0]!.configuration) : [];
    const results = [];
    for (const item of round) results.push(await apply(item));
    const { status, output } = results.at(-1)!;
    const findings: Finding[] =
      status === 0
        ? await inspect([before, ...round.map(({ configuration }) => configuration)], planted)
        : [
            {
              verdict: isRefused(output) ? "refused" : "failed apply",
              detail: /Error: (.*)/.exec(output)?.[1] ?? `exit status ${status}`,
            },
          ];
    findings.sort((a, b) => verdicts.indexOf(a.verdict) - verdicts.indexOf(b.verdict));
    workspace.log(...findings.map(({ verdict, detail }) => `!!! ${verdict}: ${detail}`));
    return findings;
  }

  return { play, countUnneeded: () => unneeded, transcript: workspace.transcript };
}
