/**
 * Matches the loopback interface and the short-lived interfaces that are created for containers and virtual machines.
 */
export const omittedInterfacePattern = /^(?:lo$|veth|vnet\d|cali|lxc[0-9a-f]{6})/;
