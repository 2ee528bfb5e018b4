/**
 * @module The circuit of the fault runs, and the evidence that it leaves on the hosts. Three web servers are updated in
 * batches of two. Each is drained on a shared load balancer, and edits its own line in a file there.
 */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ReservedHosts } from "../../../support/lab/for-tests.ts";
import type { LabHost } from "../../../support/lab/host.ts";
import { renderHostBlocks } from "../../faults/interrupted-circuit.ts";
import { renderStep } from "../twin-fixture.ts";

export const batchSize = 2;

/** The operations that run the `record` script: two maintenance actions, a command and a handler. */
export type CommandName = "drain" | "migrate" | "restart" | "ready";

/** A line that the `record` script has written. */
export interface HostEvent {
  /** Milliseconds since the epoch. Lab hosts share the clock of the test. */
  readonly time: number;
  /** `overlap` means that another command for the same web server was still running. */
  readonly kind: "start" | "end" | "overlap";
  readonly host: string;
  readonly name: CommandName;
  readonly pid: string;
  /** The content of the configuration file at that moment. */
  readonly config: string;
}

/** The facts on the hosts at one moment. */
export interface SiteSnapshot {
  readonly events: readonly HostEvent[];
  /** The release in the configuration file and in the load balancer's file, for each web server. */
  readonly files: Readonly<Record<string, Readonly<Record<"config" | "member", string>>>>;
}

/** Logs its start and its end, and holds a lock in between. It ignores the loss of its SSH connection. */
const recordScript = `trap '' HUP PIPE
cd "\${0%/*}" && exec >>log 2>&1 9>"lock.$1"
log() { echo "$(date +%s%3N) $1 $2 $3 $$ $(cat config 2>/dev/null)"; }
flock -n 9 || log overlap "$1" "$2"
log start "$1" "$2"
sleep 0.25
while [ -e "hold.$$" ]; do sleep 0.25; done
log end "$1" "$2"
`;

/** One directory on each lab host. Several sites can share the hosts. */
export class FaultSite {
  /** With `host`, one stage has several steps. With `step`, the shards of a batch work at the same time. */
  readonly order: "step" | "host";
  readonly hostNames: readonly string[];
  readonly #lab: ReservedHosts<4>;
  readonly #directory: string;
  #held: readonly string[] = [];

  constructor(lab: ReservedHosts<4>, name: string, order: FaultSite["order"]) {
    this.order = order;
    this.#lab = lab;
    this.#directory = `/srv/faults/${name}`;
    this.hostNames = this.#servers.map((host) => host.name);
    for (const host of lab.hosts) {
      mkdirSync(this.#getPath(host, ""), { recursive: true });
      writeFileSync(this.#getPath(host, "record"), recordScript);
    }
    writeFileSync(this.#getPath(this.#balancer, "members"), "");
  }

  renderCircuit(): string {
    const { address, hostKey } = this.#balancer;
    const onBalancer = `run_on = { address = "${address}", host_key = "${hostKey}" }`;
    const record = (name: CommandName, more = "") =>
      `run = "sh ${this.#directory}/record \${host.name} ${name}"${more}`;
    const config = `path = "${this.#directory}/config" ; content = "\${var.release}\\n"`;
    const member = `path = "${this.#directory}/members" ; regexp = "^\${host.name} " ; line = "\${host.name} \${var.release}"`;
    return `variable "release" {}
circuit "web" {
${renderHostBlocks(this.#lab.lab, this.#servers)}
order = "${this.order}"
rollout {
  batch = ${batchSize}
}
maintenance "balancer" {
${renderStep("drain", "command", record("drain"), onBalancer, "before")}
${renderStep("ready", "command", record("ready"), onBalancer, "after")}
}
${renderStep("config", "file", config, "notify = [handler.restart]")}
${renderStep("member", "line", member, onBalancer)}
${renderStep("migrate", "command", record("migrate", " ; triggers = { release = var.release }"))}
${renderStep("restart", "command", record("restart"), "", "handler")}
}
`;
  }

  /** Returns the events of all hosts since {@link clearEvents}, in their order. */
  readEvents(): readonly HostEvent[] {
    return this.#lab.hosts
      .flatMap((machine) => this.#read(machine, "log").split("\n").slice(0, -1))
      .map((line) => {
        const [time, kind, host, name, pid, config] = line.split(" ");
        return { time: Number(time), kind, host, name, pid, config } as HostEvent;
      })
      .sort((a, b) => a.time - b.time);
  }

  clearEvents(): void {
    for (const host of this.#lab.hosts) rmSync(this.#getPath(host, "log"), { force: true });
  }

  takeSnapshot(): SiteSnapshot {
    const members = this.#read(this.#balancer, "members").split("\n");
    const readFiles = (host: LabHost) => ({
      config: this.#read(host, "config").trim(),
      member: members.flatMap((line) => (line.startsWith(`${host.name} `) ? line.split(" ")[1] : [])).join(),
    });
    return {
      events: this.readEvents(),
      files: Object.fromEntries(this.#servers.map((host) => [host.name, readFiles(host)])),
    };
  }

  /** Keeps a command that has just started running until {@link release}. */
  hold({ host, name, pid }: HostEvent): void {
    const isOnBalancer = name === "drain" || name === "ready";
    const machine = isOnBalancer ? this.#balancer : this.#servers.find((one) => one.name === host)!;
    this.#held = [this.#getPath(machine, `hold.${pid}`)];
    writeFileSync(this.#held[0]!, "");
  }

  release(): void {
    for (const path of this.#held) rmSync(path, { force: true });
  }

  get #servers(): readonly LabHost[] {
    return this.#lab.hosts.slice(0, 3);
  }

  get #balancer(): LabHost {
    return this.#lab.hosts[3]!;
  }

  #getPath(host: LabHost, name: string): string {
    return join(host.rootDirectory, this.#directory, name);
  }

  #read(host: LabHost, name: string): string {
    const path = this.#getPath(host, name);
    return existsSync(path) ? readFileSync(path, "utf8") : "";
  }
}
