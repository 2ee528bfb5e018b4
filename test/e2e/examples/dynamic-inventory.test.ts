/** Runs the example `dynamic-inventory` with Ansible's EC2 plug-in, a simulated EC2 and real hosts. */
import { spawn } from "node:child_process";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { expect, onTestFinished, test } from "vitest";
import { findTestProgram } from "../../engines/programs.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createLabProject, repositoryRoot } from "../circuits/lab-project.ts";
import { conn3xWithEnvironment } from "../conn3x.ts";

const ansible = findTestProgram("ansible-inventory");

describeLab("the example dynamic-inventory", { timeout: 300_000 }, () => {
  const lab = labHosts(2);

  test.skipIf(!ansible)("configures the instances, and fails if one of two sources fails", async () => {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-example-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    cpSync(join(repositoryRoot, "examples/dynamic-inventory"), directory, { recursive: true });
    const project = createLabProject(directory, lab.lab);
    const hosts = lab.hosts.slice(0, 2);
    const environment = {
      PATH: dirname(ansible!) + delimiter + process.env.PATH,
      ANSIBLE_HOME: join(directory, ".ansible"),
      AWS_ACCESS_KEY_ID: "test",
      AWS_SECRET_ACCESS_KEY: "test",
      AWS_ENDPOINT_URL: "",
    };
    const instances = hosts.map(({ address }, i) => `web${i + 1}=${address}`);
    const ec2 = spawn("python3", ["simulate_ec2.py", "0", ...instances], {
      cwd: directory,
      env: environment,
      stdio: ["ignore", "pipe", "inherit"],
    });
    onTestFinished(() => void ec2.kill());
    environment.AWS_ENDPOINT_URL = (await createInterface(ec2.stdout)[Symbol.asyncIterator]().next()).value!;
    expect(environment.AWS_ENDPOINT_URL).toMatch(/^http:\/\/127\.0\.0\.1:/);
    const apply = () => conn3xWithEnvironment(directory, ["apply", "-auto-approve"], environment);

    const applied = await apply();
    expect(applied.status, applied.output).toBe(0);
    expect(await Promise.all(hosts.map((host) => host.must("cat /etc/motd")))).toEqual([
      "web1 is a t3.micro in us-east-1.\n",
      "web2 is a t3.micro in us-east-1.\n",
    ]);

    // By default, ansible-inventory would only warn about the failed source, and list the hosts of the other one.
    project.write("static.ini", "other");
    project.write(
      "main.circuit.hcl",
      project.read("main.circuit.hcl").replace('"-i",', '"-i", "static.ini", "-i",'),
    );
    project.write("aws_ec2.yml", `${project.read("aws_ec2.yml")}profile: missing\n`);
    expect(await apply()).toMatchObject({
      status: 1,
      output: expect.stringContaining("Failed to read the inventory"),
    });
    expect(project.read("terraform.tfstate")).toContain("web2");
  });
});
