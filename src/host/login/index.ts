/**
 * @module The public interface for logins, which provides the schema and validation of a host's settings, jump path and
 * secrets. The checks accept source text (for the compiler) and values (for the engine and the core). Connections are
 * made by `src/host/ssh`.
 */

// The schema and the categories of settings.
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

// Jump hosts and proxy commands.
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

// Login secrets, which are passed in circuit_logins.
export { circuitLogin, missingEntryAdvice } from "./circuit-logins.ts";
export { entryMember, entryName, entryNameText } from "./entry-name.ts";
export { refusedEntry, secretInModule } from "./circuit-logins.ts";

// The effective settings of a login and the host that it connects to.
export { type Endpoint, endpointOf, endpointText, isElsewhere } from "./endpoint.ts";
export { hostOf } from "./endpoint.ts";
export { loginSettings, type NoLogin } from "./login-settings.ts";
