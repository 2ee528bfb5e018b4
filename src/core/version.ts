/**
 * @module The version of Conn3x.
 */

// biome-ignore lint/style/useNamingConvention: the build replaces every occurrence of this identifier with the version.
declare const CONN3X_VERSION: string | undefined;

export const version: string = typeof CONN3X_VERSION === "string" ? CONN3X_VERSION : "0.0.0-dev";
