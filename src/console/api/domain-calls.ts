// The API calls for the cluster's domain name.

import { setDomainRequest } from '../../protocol/domain-api.ts';
import { unaryCall } from './call.ts';

export const domainCalls = {
  domain: unaryCall('admin', {}, async (_, { files, signal }) => ({ domain: await files.accounts.domain(signal) })),
  setDomain: unaryCall('admin', setDomainRequest.entries, (request, { files, signal }) =>
    files.accounts.setDomain(request, signal),
  ),
};
