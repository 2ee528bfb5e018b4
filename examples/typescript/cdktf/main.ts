import { App, Aspects, Fn, TerraformStack, TerraformVariable } from "cdktf";
import { Circuit, Conn3xProvider, file, host, localPath, Step, template } from "conn3x/constructs";

const app = new App();
const stack = new TerraformStack(app, "office");
new Conn3xProvider(stack, "conn3x");

const hosts = new TerraformVariable(stack, "hosts", { type: "any" });
const token = new TerraformVariable(stack, "token", { type: "string", sensitive: true });
const office = new Circuit(stack, "office", { hosts: hosts.value, ssh: { become: true } });

// Call a module that is written in HCL.
const editor = office.module<{ path: string }>("editor", {
  source: "./editor",
  variables: { program: "vim" },
});

office.step(
  "motd",
  template({
    path: "/etc/motd",
    source: localPath("motd.tftpl"),
    vars: { name: Fn.upper(`${host.name}`), profile: editor.outputs.path },
  }),
);
office.step("token", file({ path: "/etc/office-token", secret_content: token.stringValue }));

// Make every file with secret content read-only and accessible only to its owner.
Aspects.of(stack).add({
  visit(node) {
    if (Step.is(node, file) && node.settings.secret_content !== undefined) node.settings.mode = "0400";
  },
});

app.synth();
