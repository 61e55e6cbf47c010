# The last stage of Rails's Dockerfile. The base image has the gems.
ARG REGISTRY=docker.io
FROM ${REGISTRY}/library/ruby:3.3-slim
WORKDIR /rails
ENV RAILS_ENV=production BUNDLE_WITHOUT=development:test
COPY . .
RUN chown -R rails:rails db log storage tmp
USER 1000:1000
ENTRYPOINT ["/rails/bin/docker-entrypoint"]
EXPOSE 3000
CMD ["./bin/rails", "server"]
