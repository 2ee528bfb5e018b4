/**
 * @module Defines the errors for invalid entries in a `circuit` block's `hosts` argument. The same errors are reported
 * before and after expressions are evaluated.
 */
import { type Diagnostic, type DiagnosticLocation, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";

/** The pattern for valid host names, in a syntax that both JavaScript and RE2 accept. */
export const hostNamePattern = "^[A-Za-z0-9._-]+$";

const hostName = new RegExp(hostNamePattern);

export const isHostName = (name: string): boolean => hostName.test(name);

export const invalidHostNameError = (name: string, location: DiagnosticLocation): Diagnostic =>
  errorDiagnostic(
    "invalid-host-name",
    `Invalid host name ${quoted(name)}`,
    'A host name may contain only letters, digits, dots, underscores and dashes. Use the name as the key and the address as the value, as in web1 = "192.0.2.5".',
    location,
  );

export const missingHostNameError = (location: DiagnosticLocation): Diagnostic =>
  errorDiagnostic(
    "missing-host-name",
    "Missing host name",
    'The key of this entry in "hosts" is null. The key is the host name, so it must be a string such as "web1".',
    location,
  );

/** Creates the error for a host of the wrong type. `actual` describes the value, such as `null` or `a number`. */
export const invalidHostError = (actual: string, location: DiagnosticLocation): Diagnostic =>
  errorDiagnostic(
    "invalid-host",
    "Invalid host",
    `This host is ${actual}, but it must be an address, such as "192.0.2.5", or an object with an address, such as { address = "192.0.2.5", port = 2222 }.`,
    location,
  );

export const missingAddressError = (location: DiagnosticLocation): Diagnostic =>
  errorDiagnostic(
    "missing-host-address",
    "Missing host address",
    'This host has no address. Set a DNS name or an IP address, such as address = "192.0.2.5".',
    location,
  );

export const emptyAddressError = (location: DiagnosticLocation): Diagnostic =>
  errorDiagnostic(
    "missing-host-address",
    "Empty host address",
    'The address of this host is empty. Set a DNS name or an IP address, such as address = "192.0.2.5".',
    location,
  );

/** Creates the error for an address that is not a string. `actual` describes the value, such as `a number`. */
export const invalidAddressError = (actual: string, location: DiagnosticLocation): Diagnostic =>
  errorDiagnostic(
    "invalid-host-address",
    "Invalid host address",
    `The address of this host is ${actual}, but it must be a string, such as address = "192.0.2.5".`,
    location,
  );

/** Creates the error for a `name` attribute in a host entry. It is not allowed, because the entry's key is the name. */
export const nameSettingError = (location: DiagnosticLocation): Diagnostic =>
  errorDiagnostic(
    "unsupported-argument",
    'Unknown setting "name"',
    'A host has no "name" setting, because its name is its key in "hosts". Remove the setting.',
    location,
  );

/** Creates the error for a `groups` setting that is not a list. `actual` describes the value, such as `a string`. */
export const invalidGroupsError = (actual: string, location: DiagnosticLocation): Diagnostic =>
  errorDiagnostic(
    "invalid-host-groups",
    "Invalid host groups",
    `The setting "groups" is ${actual}, but it must be a list of group names, such as groups = ["web"].`,
    location,
  );

/** Creates the error for an invalid group name. `actual` is the quoted name, or a description such as `a number`. */
export const invalidGroupNameError = (actual: string, location: DiagnosticLocation): Diagnostic =>
  errorDiagnostic(
    "invalid-group-name",
    "Invalid group name",
    `This group name is ${actual}, but it must be a string that contains only letters, digits, dots, underscores and dashes.`,
    location,
  );

export const isZoneName = (name: string): boolean => /^[a-z0-9][a-z0-9-]*$/.test(name);

export const invalidZoneError = (location: DiagnosticLocation): Diagnostic =>
  errorDiagnostic(
    "invalid-host-zone",
    "Invalid host zone",
    'A zone must be a string of lower-case letters, digits and dashes that does not start with a dash, such as zone = "dmz".',
    location,
  );

export const sensitiveHostsError = (location: DiagnosticLocation): Diagnostic =>
  errorDiagnostic(
    "sensitive-hosts",
    "Invalid sensitive value for hosts",
    'The value of "hosts" cannot be sensitive as a whole, because host names appear in plans and resource addresses. Mark only individual settings, such as passwords, as sensitive, or wrap the value in nonsensitive(…).',
    location,
  );
