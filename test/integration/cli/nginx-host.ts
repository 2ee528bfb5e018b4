/** @module Provides the host that the README and the tutorial assume. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type DemoHost, startDemoHost } from "../../../src/host/demo/demo-host.ts";

/** Starts a demo host on which nginx is running, because a stopped service is not reloaded. */
export async function startNginxHost(): Promise<DemoHost> {
  const host = await startDemoHost({ units: ["nginx.service"] });
  const state = join(host.root, "run/units/nginx.service");
  mkdirSync(state, { recursive: true });
  writeFileSync(join(state, "active"), "1\n");
  return host;
}
