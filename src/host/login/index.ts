/**
 * @module Exports the schema and validation of SSH login settings, including jump hosts and secrets. The checks work on
 * both HCL source text and evaluated values. Connections are made by `src/host/ssh`.
 */

// The schema and the categories of settings.
export { providerBlock, sshBlock } from "./schema.ts";
export {
  getSettingAdvice,
  checkSshSetting,
  hostSettings,
  reservedSettings,
  plainSettings,
  secretSettings,
  sharedSshSettings,
} from "./setting-names.ts";

// Validation of a configured host.
export { checkHost, type HostProblemReporter } from "./check-host.ts";
export {
  type UnvalidatedLoginValue,
  type UnvalidatedLoginAttribute,
  loginInputFromValue,
} from "./login-input.ts";
export {
  invalidHostNameError,
  hostNamePattern,
  isHostName,
  missingHostNameError,
  sensitiveHostsError,
} from "./host-problems.ts";

// Jump hosts and proxy commands.
export {
  checkJumpHosts,
  checkOneJumpPath,
  jumpHostSecretName,
  jumpHostSecrets,
  jumpHostSettingNames,
  missingBastionAddressError,
  isJumpPathSetting,
  type JumpPathSetting,
  jumpPathSettings,
  warnOfRepeatedJumpHosts,
} from "./jump-path.ts";
export { getJumpPathKey } from "./jump-path-key.ts";

// Login secrets, which are passed in circuit_logins.
export { findCircuitLogin, missingEntryAdvice } from "./circuit-logins.ts";
export { entryMember, entryNameSegments, formatEntryName } from "./circuit-login-key.ts";
export { moduleSecretMarker, secretInModuleError } from "./circuit-logins.ts";

// The effective settings of a login and the host that it connects to.
export { type SshEndpoint, getEndpoint, formatEndpoint, hasEndpointChanged } from "./endpoint.ts";
export { getHostIdentity } from "./endpoint.ts";
export { mergeLoginSettings, type LoginProblem } from "./login-settings.ts";
