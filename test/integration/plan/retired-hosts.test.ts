/** Tests the order in which `on_host_removed = "retire"` moves a service (rule C29). */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { createLocalCircuit } from "./local-circuit.ts";

/** Returns a command that logs its name and the hosts whose file exists, and fails while the file `fail-NAME` exists. */
const logs = (name: string, triggers = "") =>
  `command {\nrun = "cd ROOT; echo ${name}: $(ls | grep -x 'old\\\\|new' | sort -r) >>log; ! [ -e fail-${name} ]"\n${triggers}\n}`;
const circuit = (name: string, host: string, body: string) =>
  `circuit "${name}" {\nhosts = { ${host} = "${host}" }\nssh {\ntransport = "local"\n}\n${body}\n}\n`;
const file = (more = "") =>
  `step "file" {\n${more}\nfile {\npath = "ROOT/\${host.name}"\ncontent = "x"\n}\n}\n`;
const service = (host: string, more = file()) =>
  circuit("service", host, `on_host_removed = "retire"\n${more}`);
const reader = (name: string, host: string) =>
  circuit(name, name, `step "point" {\n${logs(name, `triggers = { to = "${host}" }`)}\n}`);
const drain = `maintenance "m" {\nbefore "drain" {\n${logs("drain")}\n}\nafter "ready" {\n${logs("ready")}\n}\n}\n`;

async function deploy(write: (host: string) => string) {
  const { path, apply, shown } = createLocalCircuit();
  await apply(write("old"));
  async function move(failing = "none") {
    rmSync(path("log"), { force: true });
    writeFileSync(path(`fail-${failing}`), "");
    await apply(write("new"));
    rmSync(path(`fail-${failing}`));
    const log = existsSync(path("log")) ? readFileSync(path("log"), "utf8").trim().split("\n") : [];
    return { log, hasOld: existsSync(path("old")) };
  }
  return { move, shown: () => shown(write("new")) };
}

const withClient = (host: string) =>
  service(host, file() + drain) +
  reader("client", host).replace("{\n", "{\ndepends_on = [circuit.service]\n");

test("builds the new host and applies the dependent circuits before it drains and empties the old one", async () => {
  const { move, shown } = await deploy(withClient);
  expect(await shown()).toContain("retired after all other changes");
  expect(await move()).toEqual({
    log: ["ready: old new", "client: old new", "drain: old new"],
    hasOld: false,
  });
});

test.each(["ready", "client", "drain"])("leaves the old host in service if %s fails", async (failing) => {
  const { move } = await deploy(withClient);
  expect((await move(failing)).hasOld).toBe(true);
  expect((await move()).hasOld).toBe(false);
});

test("drains the old host before a balancer that the circuit depends on drops it", async () => {
  const { move } = await deploy(
    (host) =>
      service(host, `depends_on = [circuit.balancer]\nrollout {}\n${file()}${drain}`) +
      reader("balancer", host),
  );
  expect(await move()).toEqual({ log: ["drain: old", "balancer: old", "ready: old new"], hasOld: false });
});

test("runs a shared handler again after it has removed the old host's entry", async () => {
  const onBalancer = 'run_on = { address = "balancer" }';
  const handler = `handler "reload" {\n${onBalancer}\n${logs("reload")}\n}\n`;
  const { move } = await deploy((host) =>
    service(host, file(`${onBalancer}\nnotify = [handler.reload]`) + handler),
  );
  expect((await move()).log).toEqual(["reload: old new", "reload: new"]);
  expect((await move()).log).toEqual([]);
});

test("also postpones the deletions of another circuit that the host leaves", async () => {
  const { move } = await deploy(
    (host) => circuit("base", host, file()) + service(host, `step "build" {\n${logs("build")}\n}`),
  );
  expect(await move()).toEqual({ log: ["build: old new"], hasOld: false });
});
