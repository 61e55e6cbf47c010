# The last stage of Next.js's Docker example. built.tar.gz has the standalone output of `next build`.
ARG REGISTRY=docker.io
FROM ${REGISTRY}/library/node:26-slim
WORKDIR /app
ENV NODE_ENV=production PORT=3000 HOSTNAME=0.0.0.0
ADD built.tar.gz ./
COPY public public
USER 1000
EXPOSE 3000
CMD ["node", "server.js"]
