import { App, DataResource, TerraformOutput, TerraformStack, TerraformVariable } from "cdktn";
import {
  Circuit,
  type CircuitProps,
  Conn3xProvider,
  expr,
  file,
  host,
  serviceAction,
} from "conn3x/constructs";

/** Limits the size of the journal. */
function journal(stack: TerraformStack, props: CircuitProps): void {
  new Conn3xProvider(stack, "conn3x", { ssh: { become: true } });
  const megabytes = new TerraformVariable(stack, "megabytes", { type: "number", default: 200 });

  const circuit = new Circuit(stack, "journal", props);
  const restart = circuit.handler("restart", serviceAction({ name: "systemd-journald", action: "restart" }));
  const limit = circuit.step(
    "limit",
    file({
      path: "/etc/systemd/journald.conf.d/limit.conf",
      content: `# ${host.name}\n[Journal]\nSystemMaxUse=${megabytes.numberValue}M\n`,
    }),
    { notify: [restart] },
  );
  new TerraformOutput(stack, "revisions", {
    value: expr`{ for name, one in ${limit.instances} : name => one.revision }`,
  });
}

const app = new App();

// This stack configures existing machines, so it works with any engine.
const existing = new TerraformStack(app, "existing");
journal(existing, { hosts: new TerraformVariable(existing, "hosts", { type: "any" }).value });

// This stack creates a machine, which requires OpenTofu or Terraform. `terraform_data` is a
// placeholder for a cloud resource whose address is unknown until it is created. With AWS, you
// would write `hosts: { new1: instance.publicIp }`.
const created = new TerraformStack(app, "created");
const address = new TerraformVariable(created, "address", { type: "string" });
const machine = new DataResource(created, "machine", { input: { address: address.stringValue } });
journal(created, {
  hosts: { new1: machine.getStringAttribute("output.address") },
  ssh: new TerraformVariable(created, "ssh", { type: "any", default: {} }).value,
});

app.synth();
