// The calls and fields of CSI 1.x that the driver uses, and the kubelet's plugin registration. Each call is a pair of
// request and response. Undeclared fields are ignored, and undeclared calls return UNIMPLEMENTED.

import { flag, integer, message, type MessageOf, repeated, text } from './schema.ts';

export const pluginCapabilities = { controllerService: 1, onlineExpansion: 1 } as const;
export const controllerCapabilities = {
  volumes: 1,
  snapshots: 5,
  clones: 7,
  expansion: 9,
  singleNodeModes: 13,
} as const;
export const nodeCapabilities = { statistics: 2, singleNodeModes: 5, mountGroup: 6 } as const;
export const accessModes = {
  nodeWriter: 1,
  nodeReader: 2,
  manyReaders: 3,
  oneWriterManyReaders: 4,
  manyWriters: 5,
  podWriter: 6,
  nodeWriters: 7,
} as const;
export const usageUnits = { bytes: 1, inodes: 2 } as const;

const empty = message({});
const id = message({ id: [1, text] });
const typed = message({ type: [1, integer] });
const announced = message({ capabilities: [1, repeated(message({ rpc: [1, typed] }))] });
const pairs = repeated(message({ key: [1, text], value: [2, text] }));
const range = message({ requiredBytes: [1, integer], limitBytes: [2, integer] });
const source = message({ snapshot: [1, id], volume: [2, id] });
const capability = message({
  mount: [2, message({ fsType: [1, text], flags: [2, repeated(text)], group: [3, text] })],
  access: [3, message({ mode: [1, integer] })],
});
const snapshot = message({
  bytes: [1, integer],
  id: [2, text],
  volumeId: [3, text],
  created: [4, message({ seconds: [1, integer] })],
  isReady: [5, flag],
});
const usage = message({ available: [1, integer], total: [2, integer], used: [3, integer], unit: [4, integer] });
const published = message({ id: [1, text], target: [2, text] });

export type Capability = MessageOf<typeof capability>;
export type CapacityRange = MessageOf<typeof range>;
export type Pairs = MessageOf<typeof pairs>;

export const services = {
  'csi.v1.Identity': {
    GetPluginInfo: [empty, message({ name: [1, text], version: [2, text] })],
    GetPluginCapabilities: [
      empty,
      message({ capabilities: [1, repeated(message({ service: [1, typed], expansion: [2, typed] }))] }),
    ],
    Probe: [empty, empty],
  },
  'csi.v1.Controller': {
    ControllerGetCapabilities: [empty, announced],
    CreateVolume: [
      message({
        name: [1, text],
        range: [2, range],
        capabilities: [3, repeated(capability)],
        parameters: [4, pairs],
        source: [6, source],
        mutableParameters: [8, pairs],
      }),
      message({ volume: [1, message({ bytes: [1, integer], id: [2, text], source: [4, source] })] }),
    ],
    DeleteVolume: [id, empty],
    ValidateVolumeCapabilities: [
      message({ id: [1, text], capabilities: [3, repeated(capability)] }),
      message({ confirmed: [1, message({ capabilities: [2, repeated(capability)] })], problem: [2, text] }),
    ],
    ControllerExpandVolume: [message({ id: [1, text], range: [2, range] }), message({ bytes: [1, integer] })],
    CreateSnapshot: [
      message({ volumeId: [1, text], name: [2, text], parameters: [4, pairs] }),
      message({ snapshot: [1, snapshot] }),
    ],
    DeleteSnapshot: [id, empty],
  },
  'csi.v1.Node': {
    NodeGetCapabilities: [empty, announced],
    NodeGetInfo: [empty, id],
    NodePublishVolume: [
      message({ id: [1, text], target: [4, text], capability: [5, capability], isReadOnly: [6, flag] }),
      empty,
    ],
    NodeUnpublishVolume: [published, empty],
    NodeGetVolumeStats: [published, message({ usage: [1, repeated(usage)] })],
  },
  'pluginregistration.Registration': {
    GetInfo: [empty, message({ type: [1, text], name: [2, text], versions: [4, repeated(text)] })],
    NotifyRegistrationStatus: [message({ isRegistered: [1, flag], error: [2, text] }), empty],
  },
} as const;

export type ServiceName = keyof typeof services;

export type Service<Name extends ServiceName> = {
  readonly [Call in keyof (typeof services)[Name]]: (typeof services)[Name][Call] extends readonly [
    infer Request,
    infer Response,
  ]
    ? (request: MessageOf<Request>) => Promise<MessageOf<Response>>
    : never;
};
