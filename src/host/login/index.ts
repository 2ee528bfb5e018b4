/**
 * @module The front of logins: the schema and validation of a host's settings, jump path and secrets. The checks work on
 * source text (for the compiler) and on values (for the engine and the core). Connecting is the job of `ssh`.
 */

// The schema, and the groups of its settings.
export { providerBlock, sshBlock } from "./schema.ts";
export {
  adviceOf,
  checkSshSetting,
  hostSettings,
  laterSettings,
  plainSettings,
  secretSettings,
  sharedSshSettings,
} from "./settings.ts";

// Validation of a configured host.
export { checkHost, type ReportOfHost } from "./check-host.ts";
export { type Given, type GivenEntry, givenValue } from "./given.ts";
export { badHostName, hostNamePattern, isHostName, namelessHost, sensitiveHosts } from "./host-problems.ts";

// The jump path.
export {
  checkJumpHosts,
  checkOneJumpPath,
  jumpHostSecretName,
  jumpHostSecrets,
  jumpHostSettingNames,
  jumpHostWithoutAddress,
  isJumpPathSetting,
  type JumpPathSetting,
  jumpPathSettings,
  warnOfRepeatedJumpHosts,
} from "./jump-path.ts";
export { jumpPathOf } from "./jump-path-of.ts";

// Secrets: the entries of circuit_logins.
export { circuitLogin, missingEntryAdvice } from "./circuit-logins.ts";
export { entryMember, entryName, entryNameText } from "./entry-name.ts";
export { refusedEntry, secretInModule } from "./circuit-logins.ts";

// The resolved login: its effective settings, and the host that it reaches.
export { type Endpoint, endpointOf, endpointText, isElsewhere } from "./endpoint.ts";
export { hostOf } from "./endpoint.ts";
export { loginSettings, type NoLogin } from "./login-settings.ts";
