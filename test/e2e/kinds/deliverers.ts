/** @module Provides one step of each kind that delivers files, and the sources from which they deliver `app.conf`. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import type { LabHost } from "../../support/lab/host.ts";
import { conn3xJson } from "../conn3x.ts";
import { serverUrl, startServerScript, unpackScript } from "../software/software-fixture.ts";

/** A script that installs the programs that the steps need, and serves the downloads. */
export const setUpDeliverers = `${unpackScript("git acl libcap2-bin wget")}
git config --system user.name Test; git config --system user.email test@localhost
${startServerScript}`;

const version = 'triggers = { version = file("site/app.conf") }';

/** Returns the block of each kind that delivers the file `ROOT/app.conf`. */
export const deliverers = {
  file: (root: string) => `file {\npath = "${root}/app.conf"\ncontent = file("site/app.conf")\n}`,
  tree: (root: string) => `tree {\npath = "${root}"\nsource = "site"\n}`,
  archive: (root: string) => `archive {\npath = "${root}"\nurl = "${serverUrl}${root}.tar"\n${version}\n}`,
  git: (root: string) => `git {\npath = "${root}"\nurl = "/srv/www${root}"\nlocal_changes = "discard"\n}`,
  download: (root: string) =>
    `download {\npath = "${root}/app.conf"\nurl = "${serverUrl}${root}/app.conf"\n${version}\n}`,
  fragments: (root: string) =>
    `fragments {\npath = "${root}/app.conf"\nparts = { all = file("site/app.conf") }\n}`,
};

/** Publishes a version of `app.conf` in the configuration directory, and as a commit and an archive on the host. */
export async function publish(host: LabHost, directory: string, root: string, text: string): Promise<void> {
  mkdirSync(join(directory, "site"), { recursive: true });
  writeFileSync(join(directory, "site/app.conf"), text);
  await host.must(`set -e; mkdir -p /srv/www${root}; cd /srv/www${root}; printf %s '${text}' >app.conf
tar -cf "$PWD.tar" --mtime=2020-01-01 *; git init -q; git add .; git commit -qm version`);
}

/** Applies the configuration in a directory, and asserts that the next plan is empty. */
export async function converge(directory: string): Promise<void> {
  for (const [command, option] of [
    ["apply", "-auto-approve"],
    ["plan", "-detailed-exitcode"],
  ] as const) {
    const { status, diagnostics } = await conn3xJson(directory, command, option);
    expect(status, `${command}: ${JSON.stringify(diagnostics, ["code", "detail"])}`).toBe(0);
  }
}
