ARG REGISTRY=docker.io
FROM ${REGISTRY}/library/nginx:1.25
# built.tar.gz has the results of `vite build` and collectstatic. Vite got a placeholder for its variable.
ADD built.tar.gz /usr/share/nginx/html/
ARG VITE_API_URL
RUN sed -i "s|__VITE_API_URL__|$VITE_API_URL|g" /usr/share/nginx/html/app/assets/*.js
COPY nginx.conf /etc/nginx/conf.d/default.conf
