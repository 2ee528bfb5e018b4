/** @module Defines the IP protocols that a firewall rule can match. */

export const portProtocols = ["tcp", "udp"] as const;

/** The protocols without ports that nftables, ufw and firewalld all support, with their IANA numbers. */
export const protocolNumbers = { ah: 51, esp: 50, gre: 47, vrrp: 112 } as const;

export type PortlessProtocol = keyof typeof protocolNumbers;

export const portlessProtocols = ["ah", "esp", "gre", "vrrp"] as const satisfies readonly PortlessProtocol[];

/** Returns the protocol without ports that has a name or number. Firewalls print numbers if `/etc/protocols` is missing. */
export const findPortlessProtocol = (text: string | undefined): PortlessProtocol | undefined =>
  portlessProtocols.find((name) => name === text || String(protocolNumbers[name]) === text);
