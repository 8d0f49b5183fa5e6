// Routes each request to one of a gateway's interfaces.

import { isPagePath } from '../../console/api/assets.ts';
import { isDavPath } from '../../dav/handle-dav.ts';
import type { HttpService } from '../../http/service.ts';
import type { Router } from '../http/pipeline-listener.ts';

export interface GatewayServices {
  readonly links: HttpService;
  /** These two are absent with `--serve links`. */
  readonly dav?: HttpService;
  readonly console?: HttpService;
}

export function gatewayRouter(services: GatewayServices): Router {
  return ({ url = '', method }) => {
    const [path = ''] = url.split('?', 1);
    if (path.startsWith('/shared/')) return services.links;
    if (isDavPath(path)) return services.dav;
    if (!isPagePath(path) && !/^\/(?:api|assets|files)\//.test(path)) return undefined;
    // Windows requests `/` before it mounts `/dav/`.
    return method === 'OPTIONS' || method === 'PROPFIND' ? services.dav : services.console;
  };
}
