/**
 * @module Exports the schema and validation of SSH login settings, including jump hosts and secrets. The checks work on
 * both HCL source text and evaluated values. Connections are made by `src/host/ssh`.
 */

// The schema of the `ssh` block, and lists of its setting names.
export { providerBlock, sshBlock } from "./schema.ts";
export {
  getSettingAdvice,
  checkSshSetting,
  hostSettings,
  reservedSettings,
  plainSettings,
  secretSettings,
  sharedSshSettings,
  trustSettings,
} from "./setting-names.ts";

// The `ssh` argument of resources and data sources.
export { normalizeLogin, toBlockValue } from "./normalize-login.ts";

// Validation of a configured host.
export { checkHost, type HostProblemReporter } from "./check-host.ts";
export {
  type UnvalidatedSshSettingValue,
  type UnvalidatedSshAttribute,
  loginInputFromValue,
} from "./unvalidated-ssh-settings.ts";
export {
  invalidHostNameError,
  hostNamePattern,
  isHostName,
  isZoneName,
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
  type JumpHostSettingName,
  jumpPathSettings,
  warnOfRepeatedJumpHosts,
} from "./jump-host-settings.ts";

// SSH secrets, which are passed in the provider's `circuit_logins` map to keep them out of the state.
export {
  findCircuitLogin,
  getLoginName,
  hasUnknownSecret,
  isModuleLogin,
  missingEntryAdvice,
  moduleRolloutMarker,
  parseLoginName,
} from "./login-secrets-lookup.ts";
export { entryMember, entryNameSegments, formatEntryName } from "./login-secrets-map-key.ts";
export { moduleSecretMarker, secretInModuleError } from "./login-secrets-lookup.ts";

// Merging of SSH settings, and identification of the host that they connect to.
export {
  type SshEndpoint,
  getEndpoint,
  getSshBlock,
  formatEndpoint,
  hasEndpointChanged,
} from "./endpoint.ts";
export { compareHostIds, hasUnknownIdentity, mayBeClone } from "./host-id.ts";
export {
  copyLoginFiles,
  indexLoginFiles,
  type LoginFiles,
  loginFileSettings,
  haveSameFileSettings,
} from "./login-files.ts";
export { getDeclaredRoute, getRoute } from "./route.ts";
export { mergeLoginSettings, type LoginSettingsProblem } from "./login-settings.ts";
export {
  allCircuitsKey,
  createForgottenHostCheck,
  createListedHostCheck,
  type ForgottenHostCheck,
  moduleForgetsMarker,
} from "./forgotten-hosts.ts";
export { type ExcludedHosts, excludeHostsName, readExcludedHosts } from "./excluded-hosts.ts";
export { needsTrust, relaxesHostKeyCheck } from "./remote-settings.ts";
export { unavailableSetting } from "./unavailable-setting.ts";
export { isImageLogin } from "./is-image-login.ts";
