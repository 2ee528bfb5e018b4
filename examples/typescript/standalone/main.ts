import {
  App,
  Circuit,
  expr,
  type Host,
  host,
  Output,
  Step,
  systemdUnit,
  Variable,
  waitFor,
} from "conn3x/constructs";
import { Worker } from "./worker.js";

const app = new App({
  aspects: [
    {
      // Tag every systemd unit, so that `-tags units` selects them regardless of which class declares them.
      visit(node) {
        if (Step.is(node, systemdUnit)) node.options.tags = [...(node.options.tags ?? []), "units"];
      },
    },
  ],
});

const hosts = new Variable<Record<string, string | Host>>(app, "hosts", { type: "any" });
const jobs = new Circuit(app, "jobs", { hosts: hosts.value, ssh: { become: true }, rollout: { batch: 1 } });

const mail = new Worker(jobs, "mail", { QUEUE: `mail@${host.name}` });
new Worker(jobs, "images", { QUEUE: "images", THREADS: expr<string>`tostring(${host.facts.cpus} * 2)` });

jobs.step("alive", waitFor({ path: "/run/mail/queue", triggers: { settings: mail.settings.revision } }), {
  depends_on: [mail.restart],
});

new Output(app, "configured", { value: expr`keys(${mail.settings.instances})` });

app.synth();
