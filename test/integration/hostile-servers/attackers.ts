/**
 * @module The hostile servers and the requests that `servers.test.ts` and `npm run bench -- hostile` send to each of them.
 */
import { script } from "../../../src/host/shell/script.ts";
import type { Session } from "../../../src/host/ssh/session.ts";
import { stderrAfterEarlyEof, stderrAfterEof, stdoutAfterEof } from "./data-after-end.ts";
import { dripsAfterExit, dripsBanners, dripsBeforeShell, dripsGreeting, dripsResponse } from "./dripping.ts";
import { endlessBeforeShell, endlessErrors, endlessMark, endlessOutput } from "./endless-output.ts";
import { endlessBanners, endlessGreeting, endlessIgnored, endlessRequests } from "./endless-packets.ts";
import { endlessPrompts } from "./endless-prompts.ts";
import type { Attacker } from "./hostile-server.ts";
import { oneBytePacketSize, zeroPacketSize } from "./small-packets.ts";

/** Servers that send as much as they can. They run one after another, so that the memory of each can be measured. */
export const flooders: readonly Attacker[] = [
  endlessOutput,
  endlessErrors,
  endlessMark,
  endlessBeforeShell,
  endlessBanners,
  endlessIgnored,
  endlessRequests,
  endlessGreeting,
  endlessPrompts,
];

/** Servers that send slowly or violate the protocol. */
export const otherAttackers: readonly Attacker[] = [
  stderrAfterEof,
  stdoutAfterEof,
  stderrAfterEarlyEof,
  zeroPacketSize,
  oneBytePacketSize,
  dripsGreeting,
  dripsBanners,
  dripsBeforeShell,
  dripsResponse,
  dripsAfterExit,
];

/** The timeout for one phase of a request, in seconds. */
export const phaseTimeout = 3;

/** A query, a command and an upload. */
export const requests: readonly ((session: Session) => Promise<unknown>)[] = [
  (session) => session.query(script`echo in`),
  (session) => session.run({ script: "echo in", timeout: phaseTimeout }),
  (session) => session.put({ path: "/nowhere/at/all", content: Buffer.alloc(100_000), follow: false }),
];
