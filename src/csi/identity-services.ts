// How the driver introduces itself: to the sidecars by CSI's Identity service, and to the kubelet as a plugin.

import { pluginCapabilities, type Service } from './wire/services.ts';

export function identityService(driver: {
  readonly name: string;
  readonly version: string;
}): Service<'csi.v1.Identity'> {
  return {
    GetPluginInfo: async () => driver,
    GetPluginCapabilities: async () => ({
      capabilities: [
        { service: { type: pluginCapabilities.controllerService }, expansion: null },
        { service: null, expansion: { type: pluginCapabilities.onlineExpansion } },
      ],
    }),
    Probe: async () => ({}),
  };
}

/** The response names no endpoint, so the kubelet sends its CSI calls to the same socket. It retries after a failure. */
export function registrationService(
  name: string,
  log: (text: string) => void,
): Service<'pluginregistration.Registration'> {
  return {
    GetInfo: async () => ({ type: 'CSIPlugin', name, versions: ['1.0.0'] }),
    async NotifyRegistrationStatus({ isRegistered, error }) {
      log(isRegistered ? 'Registered with the kubelet' : `Cannot register with the kubelet: ${error}`);
      return {};
    },
  };
}
