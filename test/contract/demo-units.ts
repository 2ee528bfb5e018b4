/**
 * @module The services that the contract cases manage on a demo host.
 *
 * All demo hosts share this machine's process list, and Conn3x waits for any other run that controls a service of the
 * same name. Each test process therefore has its own names.
 */
export const webService = `web-${process.pid}`;
export const workerService = `worker-${process.pid}`;

/** The units that a demo host needs for the contract cases. */
export const demoUnits: readonly string[] = [`${webService}.service`, `${workerService}.service`];
